package io.surestate.api.limits;

/** Limits of power budgets and fabric pools. */
public final class BudgetLimits {
    public static final int BUDGETS_MAX = 1_000;
    public static final int FABRIC_POOLS_MAX = 1_000;
    public static final int DOMAINS_MAX = 16;

    /** Of a budget. */
    public static final long WATTS_MAX = 10_000_000_000L;

    /** Of a node, a device or a task. */
    public static final long PART_WATTS_MAX = 1_000_000;

    /** Changes of caps in one log entry. */
    public static final int CAPS_PER_COMMAND_MAX = 2_000;

    private BudgetLimits() {}
}
