package io.surestate.api.quota;

import io.surestate.api.JobClasses;
import io.surestate.api.Quotas;
import io.surestate.api.v1.ClassLimits;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.WaitCode;
import java.util.Map;
import java.util.TreeMap;

/**
 * A limit of a job class on what some jobs hold together.
 *
 * @param holder names those jobs, and is the key of their usage
 * @param max by resource, and by {@link #NODES} and {@link #JOBS} in thousandths
 */
public record ClassLimit(JobClasses.Scope scope, String holder, Map<String, Long> max) {
    /** No kind or class of devices has such a name. */
    public static final String NODES = "#nodes";

    public static final String JOBS = "#jobs";

    public static final long WHOLE_MILLI = 1_000;

    /** Returns what the limits bound. */
    public static Map<String, Long> max(ClassLimits limits) {
        Map<String, Long> max = max(limits.getAmounts(), limits.getNodes());
        if (limits.hasRunningJobs()) {
            max.put(JOBS, limits.getRunningJobs() * WHOLE_MILLI);
        }
        return max;
    }

    /** Returns the bounds by resource. 0 nodes are no bound. */
    public static Map<String, Long> max(Quota amounts, int nodes) {
        Map<String, Long> max = new TreeMap<>(Quotas.amounts(amounts));
        if (nodes != 0) {
            max.put(NODES, nodes * WHOLE_MILLI);
        }
        return max;
    }

    /** Returns the amounts together with the numbers of tasks and jobs that hold them. */
    public static Quantities counted(Quantities amounts, long tasks, long jobs) {
        return amounts.plus(Quantities.of(NODES, tasks * WHOLE_MILLI)).plus(Quantities.of(JOBS, jobs * WHOLE_MILLI));
    }

    public static Quantities withoutNodes(Quantities counted) {
        return counted.minus(Quantities.of(NODES, counted.clamped(NODES)));
    }

    public static boolean isCount(String resource) {
        return resource.startsWith("#");
    }

    /** Returns the name of a resource for users. */
    public static String shown(String resource) {
        return isCount(resource) ? resource.substring(1) : resource;
    }

    public WaitCode waitCode() {
        return switch (scope) {
            case USER -> WaitCode.WAIT_CODE_CLASS_USER_LIMIT;
            case TENANT -> WaitCode.WAIT_CODE_CLASS_TENANT_LIMIT;
            case TOTAL -> WaitCode.WAIT_CODE_CLASS_LIMIT;
        };
    }
}
