package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.GroupSize;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A running gang that could be preempted, or a part of an elastic one.
 *
 * @param level its {@link TenantUsage#guaranteeLevel}, counting only older allocations. It never falls while the gang
 *     keeps its size, because older allocations only end
 * @param lostWork its size times the time since its last checkpoint or start
 */
record Victim(Job job, List<Allocation> allocations, Quantities usage, int level, double lostWork) {
    static boolean isStoppable(Job job) {
        return JobFacts.isOwn(job)
                && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && !job.getStatus().getCompleting();
    }

    /** A task that reserves nothing does not lower the level of its gang. */
    static int level(TenantUsage others, String tenant, Quantities task) {
        return task.isZero() ? others.tree().ancestry(tenant).size() : others.guaranteeLevel(tenant, task);
    }

    /** Splits the gang into its {@link GangParts}. Those that it can do without lose no work. */
    List<Victim> inParts(UsageTracker tracker) {
        if (job.getSpec().getGroupsList().stream().noneMatch(GroupSize::elastic)) {
            return List.of(this);
        }
        GangParts parts = new GangParts(tracker.state(), job);
        return Stream.concat(
                        parts.surplus().stream().map(part -> with(tracker, part, 0)),
                        parts.others().stream().map(part -> with(tracker, part, lostWork)))
                .toList();
    }

    /** Joins the parts of each gang. A gang that could not go on without them is stopped whole. */
    static List<Victim> joined(UsageTracker tracker, List<Victim> parts) {
        Map<String, List<Victim>> byJob = new LinkedHashMap<>();
        parts.forEach(part -> byJob.computeIfAbsent(part.job.getUid(), first -> new ArrayList<>())
                .add(part));
        return byJob.values().stream()
                .map(own -> {
                    Victim last = own.get(own.size() - 1);
                    List<Allocation> taken = own.stream()
                            .flatMap(part -> part.allocations.stream())
                            .toList();
                    return last.with(
                            tracker, new GangParts(tracker.state(), last.job).endingWith(taken), last.lostWork);
                })
                .sorted(Comparator.comparingDouble(Victim::lostWork))
                .toList();
    }

    private Victim with(UsageTracker tracker, List<Allocation> some, double lost) {
        return new Victim(job, some, tracker.held(some).amounts(), level, lost);
    }
}
