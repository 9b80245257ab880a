package io.surestate.scheduler.cluster.reason;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.gang.Bisection;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Counts in slices what fits of a group that has slices, since room for single tasks is of no use to it. */
public final class SliceReason {
    private SliceReason() {}

    /**
     * Returns a text such as {@code group w: 2 of 3 slices of 16 tasks fit, each in one rack} in place of a given one that counts the
     * tasks of such a group, and otherwise the given one.
     */
    public static String of(JobSpec spec, String given, Predicate<JobSpec> fits) {
        return spec.getGroupsList().stream()
                .filter(group -> group.getTopology().getSliceTasks() > 1)
                .filter(group -> given.matches(
                        "group " + Pattern.quote(group.getName()) + ": \\d+ of \\d+ tasks fit(;| in one ).*"))
                .findFirst()
                .map(group -> describe(spec, group, given, fits))
                .orElse(given);
    }

    private static String describe(JobSpec spec, TaskGroup group, String given, Predicate<JobSpec> fits) {
        int size = group.getTopology().getSliceTasks();
        int wanted = GroupSize.min(group) / size;
        TaskGroup rigid = group.toBuilder()
                .clearMinCount()
                .clearTargetCount()
                .clearSpares()
                .build();
        IntFunction<JobSpec> sized = slices -> spec.toBuilder()
                .clearGroups()
                .addGroups(rigid.toBuilder().setCount(slices * size))
                .build();
        int fitting = Bisection.first(0, wanted, slices -> !fits.test(sized.apply(slices + 1)))
                .orElse(wanted);
        // If no task fits at all, the given text says what a node lacks.
        return fitting == wanted || given.startsWith("group " + group.getName() + ": 0 of ")
                ? given
                : "group " + group.getName() + ": " + fitting + " of " + wanted + " slices of " + size
                        + " tasks fit, each in one " + group.getTopology().getSliceLevel();
    }
}
