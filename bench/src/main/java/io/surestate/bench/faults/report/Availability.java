package io.surestate.bench.faults.report;

import java.util.List;

/**
 * The downtime in a year of three servers that fail independently. Each failure costs the longest outage that was
 * measured for it, and all the time in which two servers are down counts too. The manual gives the sources of the rates.
 */
public final class Availability {
    private static final double HOURS_PER_YEAR = 365.25 * 24;
    private static final double SECONDS_PER_YEAR = HOURS_PER_YEAR * 3_600;

    /**
     * A cause of failure.
     *
     * @param perYear of one server
     * @param repairHours until that server is back
     * @param kinds of fault that stand for it, without {@code -leader} and {@code -follower}
     */
    public record Cause(String name, double perYear, double repairHours, List<String> kinds) {}

    public static final List<Cause> CAUSES = List.of(
            new Cause("machine crash", 2, 1, List.of("power-cut")),
            new Cause("rack failure", 0.9, 6, List.of("power-cut", "isolate")),
            new Cause("power distribution", 0.6, 6, List.of("power-cut")),
            new Cause("lossy rack", 0.25, 6, List.of("packet-loss")),
            new Cause(
                    "network maintenance",
                    4,
                    0.5,
                    List.of("isolate", "partition", "one-way", "raft-port", "client-port")),
            new Cause("disk failure", 0.05, 24, List.of("disk-error", "disk-hang")),
            new Cause("full or damaged disk", 1, 4, List.of("disk-full", "flip-log", "flip-snapshot")),
            new Cause("process crash or pause", 12, 1 / 60.0, List.of("kill", "freeze")),
            new Cause("planned restart", 12, 1 / 6.0, List.of("stop")),
            new Cause("clock step", 1, 0, List.of("clock-step")));

    private final Outages outages;
    private final List<Cause> causes;

    public Availability(Outages outages, List<Cause> causes) {
        this.outages = outages;
        this.causes = causes;
    }

    /** Whether every kind that a cause needs was measured; the other methods require that. */
    public boolean isMeasured() {
        return causes.stream()
                .flatMap(cause -> cause.kinds().stream())
                .allMatch(kind -> outages.count(kind + "-leader") > 0 && outages.count(kind + "-follower") > 0);
    }

    /** In a year, for one leader and two followers. */
    public double failoverSeconds(Cause cause) {
        return cause.perYear() * (longest(cause, "-leader") + 2 * longest(cause, "-follower"));
    }

    /** In a year, the time in which a second server fails before the first is repaired. */
    public double noQuorumSeconds() {
        double down = causes.stream()
                        .mapToDouble(cause -> cause.perYear() * cause.repairHours())
                        .sum()
                / HOURS_PER_YEAR;
        return (3 * down * down * (1 - down) + down * down * down) * SECONDS_PER_YEAR;
    }

    public double downtimeSeconds() {
        return causes.stream().mapToDouble(this::failoverSeconds).sum() + noQuorumSeconds();
    }

    public double percent() {
        return 100 * (1 - downtimeSeconds() / SECONDS_PER_YEAR);
    }

    private double longest(Cause cause, String role) {
        return cause.kinds().stream()
                .mapToDouble(kind -> outages.longestSeconds(kind + role))
                .max()
                .orElseThrow();
    }
}
