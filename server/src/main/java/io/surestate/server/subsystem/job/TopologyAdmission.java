package io.surestate.server.subsystem.job;

import io.surestate.api.GroupSize;
import io.surestate.api.Names;
import io.surestate.api.field.Spreads;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.server.api.Problems;

/** Validates topology constraints. A level need not exist yet, since nodes may join later. */
final class TopologyAdmission {
    private TopologyAdmission() {}

    /** Of one group. */
    static void check(String field, Topology requested, int count) {
        packing(field, requested);
        slices(field, requested, count);
        level(field + ".spread", requested.getSpread());
        Problems.range(field + ".maxPerDomain", requested.getMaxPerDomain(), 0, JobLimits.TASKS_PER_GROUP_MAX);
        if (requested.getMaxPerDomain() > 0 && requested.getSpread().isEmpty()) {
            throw Problems.invalid(
                    field + ".maxPerDomain: " + requested.getMaxPerDomain() + " (expected: together with spread)");
        }
        if (isSpreadOverOneDomain(requested, count, requested)) {
            throw Problems.invalid(field + ".spread: \"" + requested.getSpread()
                    + "\" (expected: another level than that of which one " + "domain must hold all " + count
                    + " tasks)");
        }
        boolean spreadsOverLevel = Spreads.isOverDomains(requested);
        if (spreadsOverLevel && requested.getSliceTasks() > 0) {
            throw Problems.invalid(
                    field + ".spread: \"" + requested.getSpread() + "\" (expected: none beside slices, or node)");
        }
    }

    /** Of all groups together. */
    static void checkOfJob(String field, Topology requested) {
        packing(field, requested);
        boolean ofGroups = requested.getSliceTasks() != 0
                || !requested.getSliceLevel().isEmpty()
                || !requested.getSpread().isEmpty()
                || requested.getMaxPerDomain() != 0;
        if (ofGroups) {
            throw Problems.invalid(field + ": slices or spread (expected: these in the topology of a group)");
        }
    }

    /** Refuses a group whose spread keeps even its fewest tasks out of the one domain that must hold the whole job. */
    static void checkWithinJob(TaskGroup group, Topology ofJob) {
        String level = group.getTopology().getSpread();
        int tasks = GroupSize.min(group);
        if (isSpreadOverOneDomain(group.getTopology(), tasks, ofJob)) {
            throw Problems.invalid("groups." + group.getName() + ".topology.spread: \"" + level
                    + "\" (expected: another level, since the job's topology."
                    + (level.equals(ofJob.getWithin()) ? "within" : "pack with required") + " puts all " + tasks
                    + " tasks in one " + level + ")");
        }
    }

    private static boolean isSpreadOverOneDomain(Topology spread, int tasks, Topology packed) {
        String level = spread.getSpread();
        return !level.isEmpty()
                && tasks > Math.max(1, spread.getMaxPerDomain())
                && (level.equals(packed.getWithin()) || (packed.getRequired() && level.equals(packed.getPack())));
    }

    private static void packing(String field, Topology requested) {
        level(field + ".pack", requested.getPack());
        level(field + ".within", requested.getWithin());
        if (requested.getRequired() && requested.getPack().isEmpty()) {
            throw Problems.invalid(field + ".required: true (expected: together with pack)");
        }
    }

    private static void slices(String field, Topology requested, int count) {
        level(field + ".sliceLevel", requested.getSliceLevel());
        Problems.range(field + ".sliceTasks", requested.getSliceTasks(), 0, count);
        if ((requested.getSliceTasks() > 0) == requested.getSliceLevel().isEmpty()) {
            throw Problems.invalid(
                    field + ".sliceLevel: " + (requested.getSliceLevel().isEmpty() ? "empty" : "set")
                            + " (expected: together with sliceTasks)");
        }
        if (requested.getSliceTasks() > 0 && count % requested.getSliceTasks() != 0) {
            throw Problems.invalid(field + ".sliceTasks: " + requested.getSliceTasks()
                    + " (expected: a number that divides the count of " + count + ")");
        }
    }

    private static void level(String field, String level) {
        if (!level.isEmpty()) {
            Problems.require(Names.labelProblem(field, level));
        }
    }
}
