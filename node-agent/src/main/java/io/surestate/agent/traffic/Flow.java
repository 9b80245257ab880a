package io.surestate.agent.traffic;

/**
 * One reading of the counter of one direction of a link.
 *
 * @param counter identifies the counter from one reading to the next
 * @param link is equal for the flows that share one direction of a physical link, and therefore add up
 * @param count is an unsigned number of units
 * @param bitsPerSecond is the speed of the link, and positive
 */
record Flow(String counter, String link, long count, long bytesPerUnit, long bitsPerSecond) {}
