package io.surestate.agent.telemetry;

/**
 * A raw sample of the machine's counters. Immutable.
 *
 * @param cores logical ones, at least 1
 * @param load one-minute load average; negative = unknown
 * @param celsius of the processor; 0 or not a number = unknown
 * @param networkMilli use of the busiest link
 */
record Counters(int cores, double load, long memoryUsedBytes, double celsius, int networkMilli) {}
