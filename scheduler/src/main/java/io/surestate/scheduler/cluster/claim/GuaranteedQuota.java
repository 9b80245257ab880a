package io.surestate.scheduler.cluster.claim;

import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.RequestClass;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.List;

/**
 * Says whether a job is within a guarantee, beside this usage. A <i>level</i> is the depth of the tenant whose guarantee covers the job,
 * and 0 means that the job borrows. A job of a preemptible class always borrows.
 */
public record GuaranteedQuota(UsageTracker tracker, TenantUsage usage) {
    /** Asks beside what the tenants hold now. */
    public GuaranteedQuota(UsageTracker tracker) {
        this(tracker, tracker.usage());
    }

    /** Returns the level of a job that gets these amounts. */
    public int level(Job job, Quantities amounts) {
        return tracker.rules().isPreemptible(job) ? 0 : usage.guaranteeLevel(job.getTenant(), amounts);
    }

    /**
     * Returns the level of a further task. One that reserves nothing does not lower the level of its gang.
     *
     * @param besideDevices whether it belongs to the minimum size of a gang with devices. The guarantee then need not name its cores
     */
    public static int levelOfTask(TenantUsage others, String tenant, Quantities task, boolean besideDevices) {
        if (task.isZero()) {
            return others.tree().ancestry(tenant).size();
        }
        return besideDevices && task.devices().signum() == 0
                ? others.levelsWithRoom(tenant, task).stream().findFirst().orElse(0)
                : others.guaranteeLevel(tenant, task);
    }

    /** Returns the levels that have room for what a job takes at least, the deepest first. */
    public List<Integer> levelsWithRoom(Job job, Quantities least) {
        return tracker.rules().isPreemptible(job) ? List.of() : usage.levelsWithRoom(job.getTenant(), least);
    }

    public boolean hasRoomToStart(PendingJobs.Entry entry) {
        return !levelsWithRoom(entry.job(), entry.requests().request(tracker)).isEmpty();
    }

    /** Returns whether it may have room for some jobs of the class. */
    public boolean hasRoomToStart(RequestClass requests) {
        return !usage.levelsWithRoom(requests.tenant(), requests.request(tracker))
                .isEmpty();
    }

    /** Returns whether it has room for the smallest task of a running gang. */
    public boolean hasRoomToGrow(Job job) {
        return !levelsWithRoom(job, Claimant.leastTask(tracker, job)).isEmpty();
    }

    /** Returns whether the tenant or one of its ancestors uses less than it is guaranteed. */
    public boolean isUnused(String tenant) {
        return tracker.tree().ancestry(tenant).stream()
                .anyMatch(member -> member.guaranteed().entrySet().stream()
                        .anyMatch(amount -> usage.total(member.name()).clamped(amount.getKey()) < amount.getValue()));
    }
}
