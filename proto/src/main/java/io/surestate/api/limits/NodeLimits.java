package io.surestate.api.limits;

/** Limits of nodes: their hardware, leases, health and drains. */
public interface NodeLimits {
    long HOLD_DOWN_MILLIS_DEFAULT = 3_600_000;

    long HOLD_DOWN_MILLIS_MIN = 1_000;

    long HOLD_DOWN_MILLIS_MAX = 24L * 3_600_000;

    /** How long a device must stay healthy before its earlier faults are forgotten. */
    long DEVICE_FALLS_REMEMBERED_MILLIS = 24L * 3_600_000;

    /** Different jobs or users that must fail at start on a node, in a row, for it to get a condition. */
    int START_FAILURES_MIN = 3;

    /** A task that ends this soon after its start has not started well. */
    long START_MILLIS = 10_000;

    /** How long a node's failures at start count after the last. */
    long START_FAILURES_REMEMBERED_MILLIS = 60 * 60_000;

    int NODES_MAX = 20_000;

    int CORES_PER_NODE_MAX = 4_096;

    int DEVICES_PER_NODE_MAX = 1_024;

    long DRAIN_DEADLINE_MILLIS_MIN = 1_000;

    long DRAIN_DEADLINE_MILLIS_MAX = 30L * 24 * 3_600_000;

    /** A node with so many closures takes no further one from an operator. */
    int CLOSURES_MAX = 16;

    /** Owners listed as blocking a drain. */
    int DRAIN_WAITS_SHOWN = 100;

    /** Gangs and names that one Tick stops on drained nodes. */
    int DRAINED_PER_TICK_MAX = 100;

    long FREEZE_MILLIS_MIN = 1_000;

    long FREEZE_MILLIS_MAX = 24L * 3_600_000;

    long LEASE_MILLIS_MIN = 2_000;

    /** Election timeouts that a lease must outlast; a shorter one would end tasks each time a leader dies. */
    int LEASE_ELECTIONS_MIN = 5;

    long LEASE_MILLIS_MAX = 3_600_000;

    long LEASE_MILLIS_DEFAULT = 20_000;

    long LEASE_MARGIN_MILLIS_DEFAULT = 2_000;

    long LEASE_MARGIN_MILLIS_MIN = 100;

    long LEASE_MARGIN_MILLIS_MAX = 60_000;

    long HEARTBEAT_MILLIS_DEFAULT = 1_000;

    long HEARTBEAT_MILLIS_MIN = 100;

    long HEARTBEAT_MILLIS_MAX = 60_000;

    /** Heartbeats that may be missing before a node is suspected. */
    int HEARTBEATS_MISSED_MAX = 3;

    /** Leader: how long a refused agent stays listed after its last attempt. */
    long REFUSED_AGENT_MILLIS_MAX = 60_000;

    /** Leader: refused agents listed at one time. */
    int REFUSED_AGENTS_MAX = 1_000;

    /** Kinds of caches of a node's processors. */
    int CACHES_PER_NODE_MAX = 32;

    /** A node registers the numbers of so many of its mounts. */
    int FILE_SYSTEMS_PER_NODE_MAX = 16;

    /** Conditions that an agent reports at one time. */
    int CONDITIONS_PER_NODE_MAX = 32;

    /** What a condition says. */
    int CONDITION_REASON_CHARS_MAX = 256;

    /** What a failed hook says. */
    int HOOK_REASON_CHARS_MAX = 512;

    /** Health checks of one agent. */
    int CHECKS_PER_NODE_MAX = 16;

    /** Repairs in a row that an agent may allow. */
    int REPAIRS_MAX = 100;

    /** A failure this long after the last repair begins a new count. */
    long REPAIRS_REMEMBERED_MILLIS = 24L * 3_600_000;

    /** Share of the nodes that may be in repair at one time. */
    int REPAIR_PERCENT_DEFAULT = 10;

    /** Share of the nodes whose checks may fail before automatic drains pause. */
    int DRAIN_PERCENT_DEFAULT = 25;

    /** Nodes on which a job's prolog must fail, while it passes on none, for the job to be held. */
    int PROLOG_FAILURES_MAX = 3;

    /** Labels of one node that the operator has set or removed. */
    int LABEL_OVERRIDES_MAX = 64;

    /** What the leader's means and greatest values of readings cover. */
    long TELEMETRY_WINDOW_MILLIS = 60_000;

    /** So many topology domains have metrics of their own. The others share one series for each level. */
    int DOMAINS_IN_METRICS_MAX = 2_000;

    /** The metrics name the jobs of so many lost domains. */
    int LOST_DOMAINS_WITH_JOBS_MAX = 20;

    /** The metrics name so many jobs of one lost domain. */
    int JOBS_OF_LOST_DOMAIN_MAX = 20;

    /** So many topology levels have metrics of their own. */
    int LEVELS_IN_METRICS_MAX = 16;

    /** How many of these nodes a percentage such as {@code drainPercent} allows: at least one, unless it is 0. */
    static long share(long nodes, int percent) {
        return percent == 0 ? 0 : Math.max(1, nodes * percent / 100);
    }

    /** A plug-in can give a device so many variables. */
    public static final int VARIABLES_PER_DEVICE_MAX = 16;

    /** This bounds the value of each. */
    public static final int DEVICE_VARIABLE_CHARS_MAX = 256;
}
