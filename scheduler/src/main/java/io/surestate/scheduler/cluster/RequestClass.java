package io.surestate.scheduler.cluster;

import io.surestate.api.GroupSize;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.jobclass.JobGrant;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The queued jobs of one tenant with equal requests. They fit or fail alike, so a long queue costs one search per
 * class, and none until something is released. Not thread-safe, except {@link #lastFailure}.
 *
 * <p>Results are cached. A field named {@code …AtInventory} holds the {@link UsageTracker#inventoryChangeCount} at
 * which a result was found, and one named {@code …AtRelease} the {@link UsageTracker#releaseCount}. The result is valid
 * while that count is unchanged.
 */
final class RequestClass {
    private static final int FAILURES_KEPT = 16;
    private static final long NEVER = -1;

    /**
     * What its jobs have in common.
     *
     * @param suspects nodes that they wait to avoid
     * @param qos theirs if classes preempt each other or if they take whole nodes, and otherwise empty
     * @param hungPaths the paths that they need and that hang on some node
     */
    record Key(String tenant, JobSpec needs, Set<String> suspects, String qos, List<String> hungPaths) {}

    /**
     * Why a search failed.
     *
     * @param behindHead whether the backfill reservation was excluded
     */
    record Failure(String reason, WaitReason code, Optional<TenantUsage.Violation> violation, boolean behindHead) {}

    final Key key;
    /** Classes are numbered as they are created. */
    final long serial;

    /** Tells whether any of its tasks takes a whole node. */
    final boolean exclusive;

    /** Counts the tasks and spares of one job. */
    final int places;

    /** Tells whether its jobs have a fixed size and no spares. */
    final boolean rigid;

    /** Records when the class did not fit the empty cluster. */
    long infeasibleAtInventory = NEVER;
    /** Records when it was last checked against the empty cluster. */
    long feasibilityCheckedAtInventory = NEVER;
    /** Records when time limits gave it no start time. */
    long noStartTimeAtRelease = NEVER;
    /** Records when it got no open-ended reservation. */
    long unreservableAtInventory = NEVER;
    /** Records the release count at the same moment. */
    long unreservableAtRelease = NEVER;
    /** Unless the inventory changes, no open-ended reservation is tried before this timestamp. */
    long unreservableUntilMillis;

    /** Records when {@link #fitsUsable} was computed. */
    long usableCheckedAtInventory = NEVER;

    /** Tells whether the class fits the hardware that is in service. */
    boolean fitsUsable;

    /** Records when {@link #excluded} was computed. */
    long excludedAtInventory = NEVER;

    /** Holds the suspect nodes if the class fits on the other nodes, and is empty otherwise. */
    Set<String> excluded = Set.of();

    volatile @Nullable Failure lastFailure;

    private final TreeMap<Long, Integer> jobsByLimit = new TreeMap<>();
    private final Map<Object, Failure> failures = new LinkedHashMap<>();
    private long failedAtRelease = NEVER;
    private long noVictimsAtRelease = NEVER;
    private int noVictimsPriority;
    private long resolvedAtInventory = NEVER;
    private List<JobSpec> variants = List.of();
    private Quantities request = Quantities.ZERO;
    private @Nullable JobGrant grant;
    private int alternatives;
    private long shortestLimit;

    RequestClass(Key key, long serial) {
        this.key = key;
        this.serial = serial;
        this.places = GroupSize.places(key.needs());
        this.rigid = PendingGang.isRigid(key.needs());
        this.exclusive = JobFacts.isExclusive(key.needs());
    }

    /** Returns whether it fitted the empty cluster when that was last checked, or was placed since. */
    boolean wasFeasible() {
        return feasibilityCheckedAtInventory != NEVER && infeasibleAtInventory == NEVER;
    }

    /** Records a placement, which proves that the class fits the empty cluster. */
    void placed(long inventoryChangeCount) {
        feasibilityCheckedAtInventory = inventoryChangeCount;
        infeasibleAtInventory = NEVER;
    }

    String tenant() {
        return key.tenant();
    }

    /** Adds a job, which may be one that counts in another class and has this one as an alternative. */
    void add(long limit, boolean alternative) {
        alternatives += alternative ? 1 : 0;
        jobsByLimit.merge(limit, 1, Integer::sum);
        shortestLimit = jobsByLimit.firstKey();
    }

    void remove(long limit, boolean alternative) {
        alternatives -= alternative ? 1 : 0;
        jobsByLimit.computeIfPresent(limit, (same, count) -> count == 1 ? null : count - 1);
        shortestLimit = isEmpty() ? 0 : jobsByLimit.firstKey();
    }

    boolean isEmpty() {
        return jobsByLimit.isEmpty();
    }

    int jobs() {
        return jobsByLimit.values().stream().mapToInt(Integer::intValue).sum() - alternatives;
    }

    long shortestLimit() {
        return shortestLimit;
    }

    /** Returns the alternatives of the request. There are none if no model of the accelerator table qualifies. */
    List<JobSpec> variants(UsageTracker tracker) {
        resolve(tracker);
        return variants;
    }

    /** Returns what one job takes at its minimum size. */
    Quantities request(UsageTracker tracker) {
        resolve(tracker);
        return request;
    }

    /** Returns what one job gets, which is more than its request if it takes whole nodes. */
    JobGrant grant(UsageTracker tracker) {
        resolve(tracker);
        if (grant == null) {
            Job.Builder job = Job.newBuilder().setTenant(key.tenant()).setSpec(key.needs());
            job.getSpecBuilder()
                    .setJobClass(key.needs().getGroups(0).getJobClass())
                    .setQos(key.qos());
            grant = JobGrant.of(tracker.state(), job.build());
        }
        return grant;
    }

    Set<String> oversized(UsageTracker tracker) {
        return exclusive ? grant(tracker).oversized() : Set.of();
    }

    private void resolve(UsageTracker tracker) {
        if (resolvedAtInventory != tracker.inventoryChangeCount()) {
            resolvedAtInventory = tracker.inventoryChangeCount();
            grant = null;
            variants = tracker.state().accelerators().alternatives(key.needs());
            request = tracker.meter().atLeast(variants.isEmpty() ? key.needs() : variants.get(0));
        }
    }

    /** Returns the failure under these restrictions, if nothing was released since. */
    Optional<Failure> failure(long releaseCount, Object restrictions) {
        return failedAtRelease == releaseCount ? Optional.ofNullable(failures.get(restrictions)) : Optional.empty();
    }

    void failed(long releaseCount, Object restrictions, Failure failure) {
        if (failedAtRelease != releaseCount || failures.size() >= FAILURES_KEPT) {
            failures.clear();
        }
        failedAtRelease = releaseCount;
        failures.put(restrictions, failure);
        lastFailure = failure;
    }

    /** Returns the release count at the last failure, or a negative number if there was none. */
    long failedAtRelease() {
        return failedAtRelease;
    }

    /** Records that a job of this priority cannot start by preemption. */
    void noVictims(long releaseCount, int priority) {
        noVictimsAtRelease = releaseCount;
        noVictimsPriority = priority;
    }

    boolean mayHaveVictims(long releaseCount, int priority) {
        return noVictimsAtRelease != releaseCount || priority > noVictimsPriority;
    }

    long noVictimsAtRelease() {
        return noVictimsAtRelease;
    }
}
