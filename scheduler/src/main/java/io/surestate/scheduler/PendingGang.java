package io.surestate.scheduler;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.filter.FileSystemFilter;
import io.surestate.scheduler.filter.NamedChannelFilter;
import java.util.List;
import java.util.Set;

/**
 * A job attempt awaiting placement, or a running one that wants to grow.
 *
 * @param variants alternative requests; the first that fits is placed
 * @param joined its allocated tasks and spares; empty for a pending gang
 * @param avoided nodes on which it has failed
 * @param domainsMax the most innermost domains on which it starts, or 0 for any number
 */
public record PendingGang(
        String jobUid,
        long generation,
        int attempt,
        List<JobSpec> variants,
        List<Joined> joined,

        AvoidedNodes avoided,
        int domainsMax) {
    public PendingGang {
        variants = List.copyOf(avoided.files().room().narrow(variants));
        joined = List.copyOf(joined);
    }

    /** Creates a gang that starts on any number of domains. */
    public PendingGang(
            String jobUid,
            long generation,
            int attempt,
            List<JobSpec> variants,
            List<Joined> joined,
            AvoidedNodes avoided) {
        this(jobUid, generation, attempt, variants, joined, avoided, 0);
    }

    /** Creates a gang that avoids no node. */
    public PendingGang(String jobUid, long generation, int attempt, List<JobSpec> variants, List<Joined> joined) {
        this(jobUid, generation, attempt, variants, joined, AvoidedNodes.NONE);
    }

    /** Creates a gang that has no allocations yet. */
    public PendingGang(String jobUid, long generation, int attempt, JobSpec spec) {
        this(jobUid, generation, attempt, List.of(spec), List.of());
    }

    /** Returns a copy with other alternatives. */
    public PendingGang withVariants(List<JobSpec> others) {
        return new PendingGang(jobUid, generation, attempt, others, joined, avoided, domainsMax);
    }

    /** Returns a copy in which these tasks and spares have joined. */
    public PendingGang withJoined(List<Joined> others) {
        return new PendingGang(jobUid, generation, attempt, variants, others, avoided, domainsMax);
    }

    /** Returns a copy that avoids these nodes instead. */
    public PendingGang avoiding(AvoidedNodes nodes) {
        return new PendingGang(jobUid, generation, attempt, variants, joined, nodes, domainsMax);
    }

    /** Returns a copy with another limit on its domains. */
    public PendingGang withDomainsMax(int domains) {
        return new PendingGang(jobUid, generation, attempt, variants, joined, avoided, domains);
    }

    /** Returns how many tasks and spares the gang asks for. */
    public int fullSize() {
        return variants.stream()
                .limit(1)
                .flatMap(variant -> variant.getGroupsList().stream())
                .mapToInt(group -> GroupSize.target(group) + group.getSpares())
                .sum();
    }

    /** Returns whether the gang has a fixed size and no spares. */
    public boolean isRigid() {
        return variants.stream().allMatch(PendingGang::isRigid);
    }

    /** Returns the same for one request. */
    public static boolean isRigid(JobSpec spec) {
        return spec.getGroupsList().stream()
                .allMatch(group -> group.getSpares() == 0 && GroupSize.min(group) == GroupSize.target(group));
    }

    /** Returns a copy at the minimum size, without spares. */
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

    /**
     * An allocated task or spare.
     *
     * @param domains are those of its node, which a view does not list while it takes no work
     * @param vendors are those of its GPUs
     */
    public record Joined(String group, int index, String node, List<Domain> domains, Set<String> vendors) {}

    /** Returns the gang as it would be if it named no IMEX channel. */
    public PendingGang ignoringChannel() {
        return avoiding(avoided.withChannel(NamedChannelFilter.NONE));
    }

    /** Returns the gang as it would be if every node reached its files, and had room for its data sets. */
    public PendingGang ignoringFileSystems() {
        return avoiding(avoided.withFiles(FileSystemFilter.NONE))
                .withVariants(avoided.files().room().widen(variants));
    }
}
