package io.surestate.client.scheduler;

/**
 * The latest telemetry of a node. A figure that the node does not measure is 0.
 *
 * @param ageMillis is {@link Long#MAX_VALUE} if the node has sent no reading yet
 * @param temperatureCelsius is that of its hottest device or processor
 * @param loadMilli counts the threads that run or want to, for each core, in thousandths
 * @param powerMilli is what its devices draw, in thousandths of their limit
 * @param freeBitsPerSecond is the bandwidth of its network adapters that is neither used nor allocated
 */
public record Reading(long ageMillis, int temperatureCelsius, int loadMilli, int powerMilli, long freeBitsPerSecond) {}
