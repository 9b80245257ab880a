package io.surestate.scheduler.cluster.pending;

import com.google.common.base.Suppliers;
import io.surestate.api.GroupSize;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.usage.EligibleNodes;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.filter.FileSystemFilter;
import io.surestate.scheduler.filter.NamedChannelFilter;
import io.surestate.scheduler.jobclass.JobGrant;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The queued jobs of one tenant with equal requests. They fit or fail alike, so a long queue costs one search per class. A class also
 * holds what its last search has found, for the later phases and for readers. Not thread-safe.
 */
public final class RequestClass {
    private static final Key<RequestClass, Resolved> RESOLVED = new Key<>(Dependency.INVENTORY);

    /**
     * What its jobs have in common.
     *
     * @param suspects nodes that they wait to avoid
     * @param qos theirs if classes preempt each other or if they take whole nodes, and otherwise empty
     * @param files what they need of file systems that not every node has
     * @param domains the number of domains that they wait for, or 0
     * @param channel says where their named IMEX channel is
     */
    public record Traits(
            String tenant,
            JobSpec needs,
            Set<String> suspects,
            String qos,
            FileSystemFilter.Needs files,
            int domains,
            NamedChannelFilter channel) {}

    public final Traits traits;
    /** Classes are numbered as they are created. */
    public final long serial;

    /** Tells whether any of its tasks takes a whole node. */
    public final boolean exclusive;

    /** Counts the tasks and spares of one job. */
    public final int places;

    /** Tells whether its jobs have a fixed size and no spares. */
    public final boolean rigid;

    private final TreeMap<Long, Integer> jobsByLimit = new TreeMap<>();
    private int alternatives;
    private Optional<SearchFailure> lastFailure = Optional.empty();
    private Optional<Boolean> lastFeasible = Optional.empty();
    private Set<String> excluded = Set.of();

    /** What the request means on the present inventory. */
    private record Resolved(
            List<JobSpec> variants,
            Quantities request,
            boolean hasMaximum,
            Supplier<JobGrant> grant,
            Supplier<BitSet> nodes) {}

    RequestClass(Traits traits, long serial) {
        this.traits = traits;
        this.serial = serial;
        this.places = GroupSize.places(traits.needs());
        this.rigid = PendingGang.isRigid(traits.needs());
        this.exclusive = JobFacts.isExclusive(traits.needs());
    }

    public String tenant() {
        return traits.tenant();
    }

    /** Adds a job, which may be one that counts in another class and has this one as an alternative. */
    void add(long limit, boolean alternative) {
        alternatives += alternative ? 1 : 0;
        jobsByLimit.merge(limit, 1, Integer::sum);
    }

    void remove(long limit, boolean alternative) {
        alternatives -= alternative ? 1 : 0;
        jobsByLimit.computeIfPresent(limit, (same, count) -> count == 1 ? null : count - 1);
    }

    boolean isEmpty() {
        return jobsByLimit.isEmpty();
    }

    public int jobs() {
        return jobsByLimit.values().stream().mapToInt(Integer::intValue).sum() - alternatives;
    }

    public long shortestLimit() {
        return jobsByLimit.firstKey();
    }

    public Optional<SearchFailure> lastFailure() {
        return lastFailure;
    }

    public void failed(SearchFailure failure) {
        lastFailure = Optional.of(failure);
    }

    /** Returns whether it fitted the empty cluster when that was last checked, or was placed since. */
    public boolean wasFeasible() {
        return lastFeasible.orElse(false);
    }

    /** Returns whether it did not fit the empty cluster when that was last checked. */
    public boolean wasInfeasible() {
        return !lastFeasible.orElse(true);
    }

    void setFeasible(boolean feasible) {
        lastFeasible = Optional.of(feasible);
    }

    /** Returns the suspect nodes if the last search has left them out, and none otherwise. */
    public Set<String> excluded() {
        return excluded;
    }

    void exclude(Set<String> nodes) {
        excluded = nodes;
    }

    /** Returns the alternatives of the request. There are none if no model of the accelerator table qualifies. */
    List<JobSpec> variants(UsageTracker tracker) {
        return resolved(tracker).variants();
    }

    /** Returns what one job takes at its minimum size. */
    public Quantities request(UsageTracker tracker) {
        return resolved(tracker).request();
    }

    /** Returns whether a maximum quota applies to its jobs. */
    public boolean hasMaximum(UsageTracker tracker) {
        return resolved(tracker).hasMaximum();
    }

    /** Returns what one job gets, which is more than its request if it takes whole nodes. */
    public JobGrant grant(UsageTracker tracker) {
        return resolved(tracker).grant().get();
    }

    /** Returns the nodes that its jobs could ever use, as {@link EligibleNodes} has them. */
    public BitSet nodes(UsageTracker tracker) {
        return resolved(tracker).nodes().get();
    }

    public Set<String> oversized(UsageTracker tracker) {
        return exclusive ? grant(tracker).oversized() : Set.of();
    }

    private Resolved resolved(UsageTracker tracker) {
        return tracker.memory().get(RESOLVED, this, () -> {
            List<JobSpec> variants = tracker.state().accelerators().alternatives(traits.needs());
            return new Resolved(
                    variants,
                    tracker.meter().atLeast(variants.isEmpty() ? traits.needs() : variants.get(0)),
                    tracker.tree().hasMaximum(tenant()),
                    Suppliers.memoize(() -> JobGrant.of(tracker.state(), asJob())),
                    Suppliers.memoize(() -> tracker.eligibleNodes().of(variants)));
        });
    }

    private Job asJob() {
        Job.Builder job = Job.newBuilder().setTenant(tenant()).setSpec(traits.needs());
        job.getSpecBuilder()
                .setJobClass(traits.needs().getGroups(0).getJobClass())
                .setQos(traits.qos());
        return job.build();
    }
}
