package io.surestate.scheduler;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.JobSpec;
import java.util.List;

/**
 * A job attempt awaiting placement, or a running one that wants to grow.
 *
 * @param variants alternative requests; the first that fits is placed
 * @param joined its allocated tasks and spares; empty for a pending gang
 * @param mayUseReservation whether it may use the backfill reservation
 */
public record PendingGang(
        String jobUid,
        long generation,
        int attempt,
        List<JobSpec> variants,
        List<Joined> joined,
        boolean mayUseReservation) {
    public PendingGang {
        variants = List.copyOf(variants);
        joined = List.copyOf(joined);
    }

    /** A gang with no allocations yet. */
    public PendingGang(String jobUid, long generation, int attempt, JobSpec spec) {
        this(jobUid, generation, attempt, List.of(spec), List.of(), true);
    }

    /** The same gang with other alternatives. */
    public PendingGang withVariants(List<JobSpec> others) {
        return new PendingGang(jobUid, generation, attempt, others, joined, mayUseReservation);
    }

    /** Whether it has one size only. */
    public boolean isRigid() {
        return variants.stream()
                .flatMap(variant -> variant.getGroupsList().stream())
                .allMatch(group -> group.getSpares() == 0 && GroupSize.min(group) == GroupSize.target(group));
    }

    /** The same gang at its minimum size, without spares. */
    public PendingGang smallest() {
        return isRigid()
                ? this
                : withVariants(variants.stream().map(PendingGang::smallest).toList());
    }

    private static JobSpec smallest(JobSpec spec) {
        JobSpec.Builder smallest = spec.toBuilder();
        smallest.getGroupsBuilderList()
                .forEach(group -> group.setSpares(0).setTargetCount(GroupSize.min(group.build())));
        return smallest.build();
    }

    /** An allocated task or spare. */
    public record Joined(String group, int index, String node) {}
}
