package io.surestate.scheduler.cluster;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.preemption.BlockedPreemptions;
import io.surestate.scheduler.cluster.preemption.Preemptor;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/** The phases that make room by preemption. They decide when {@link Preemptor} gets a turn. Times are cluster time. Not thread-safe. */
final class Preemptions {
    /** While jobs keep starting, preemption gets a turn this often. It also waits so long after a failed attempt. */
    private static final long INTERVAL_MILLIS = 500;

    private final UsageTracker tracker;
    private final Preemptor preemptor;
    private final Growth growth;
    private final PlanBackoff backoff;

    /** Holds the priority of each running job. */
    private final Map<String, Integer> priorities = new LinkedHashMap<>();

    private Object kept = List.of();

    private boolean wanted;
    private long nextAt;

    /** Growth has its turn right after one in which no start could preempt, so that it never passes a start. */
    private boolean growthIsNext;

    Preemptions(PassParts parts, Growth growth, PlanBackoff backoff) {
        this.tracker = parts.tracker();
        this.preemptor = new Preemptor(tracker, parts.pending(), parts.heads().reclaims());
        this.growth = growth;
        this.backoff = backoff;
    }

    /** Takes the latest version of a job. One that runs with another priority may have become a victim. */
    void follow(Job job) {
        int priority = job.getSpec().getPriority();
        JobPhase phase = job.getStatus().getPhase();
        if (phase != JobPhase.JOB_PHASE_RUNNING) {
            priorities.remove(job.getUid());
        } else if (Objects.requireNonNullElse(priorities.put(job.getUid(), priority), priority) != priority) {
            tracker.released();
        }
    }

    /** Notes the time, at which a minimum run time may have ended. */
    void advance(long timestamp) {
        preemptor.endProtection(timestamp);
    }

    /** Notes a change after which a preemption may be possible. */
    void reconsider(long now) {
        growthIsNext = false;
        if (!tracker.tree().created().isEmpty()
                || tracker.rules().hasPreemption()
                || !tracker.state().policy().reservations().isEmpty()) {
            nextAt = wanted ? nextAt : Math.max(nextAt, now);
            wanted = true;
        }
    }

    private long turnMillis() {
        return wanted ? nextAt : Long.MAX_VALUE;
    }

    private List<GangPlacement> taken(Preemptor.Turn turn, long now) {
        growth.delays().preempting(tracker.state(), turn.gangs(), now);
        wanted |= !turn.gangs().isEmpty() || turn.unfinished();
        nextAt = now + (turn.gangs().isEmpty() ? INTERVAL_MILLIS : 0);
        return turn.gangs();
    }

    /** Returns when the next turn is, or {@link Long#MAX_VALUE} if none is wanted. */
    long dueMillis() {
        long until = preemptor.protectedUntil();
        return Math.min(
                turnMillis(),
                until == Long.MAX_VALUE ? until : until - tracker.state().meta().getWallOffsetMillis());
    }

    /** A pass may have moved a reservation although nothing else has changed, which is a cause for a turn too. */
    boolean isDue(Phase.Input input) {
        Object now = input.open().kept();
        if (!now.equals(kept)) {
            kept = now;
            reconsider(input.clusterMillis());
        }
        return turnMillis() <= input.clusterMillis();
    }

    /** Returns whether starts have kept preemption from its turn for a whole interval. */
    boolean isOverdue(Phase.Input input) {
        return input.followsStart() && turnMillis() <= input.clusterMillis() - INTERVAL_MILLIS;
    }

    /** Takes a turn before the pass. Another one follows, since only the pass shows which new jobs are blocked. */
    List<GangPlacement> preemptEarly(Phase.Input input) {
        List<GangPlacement> gangs = preempt(input);
        wanted = true;
        growthIsNext = false;
        return gangs;
    }

    List<GangPlacement> preempt(Phase.Input input) {
        List<GangPlacement> cleared = preemptor.clearReservedNodes(input.calendar());
        Preemptor.Turn turn = cleared.isEmpty()
                ? preemptor.forStarts(input.open(), input.signals(), lacking(input, JobEntry::wantsReplacements))
                : new Preemptor.Turn(cleared, true);
        wanted = false;
        growthIsNext = turn.gangs().isEmpty();
        return taken(turn, input.clusterMillis());
    }

    boolean isGrowthNext() {
        return growthIsNext;
    }

    List<GangPlacement> reclaimForGrowth(Phase.Input input) {
        growthIsNext = false;
        return taken(forGrowth(input, any -> true), input.clusterMillis());
    }

    /** Gives the guarantees of other tenants an extra turn, before a borrower starts that could not be preempted at once. */
    List<GangPlacement> reclaimBefore(Job borrower, Phase.Input input) {
        Predicate<String> others = tenant -> !tenant.equals(borrower.getTenant());
        Preemptor.Turn starts = preemptor.forGuaranteedStarts(input.open(), input.signals(), others);
        Preemptor.Turn turn = starts.gangs().isEmpty() ? forGrowth(input, others) : starts;
        return turn.gangs().isEmpty() ? List.of() : taken(turn, input.clusterMillis());
    }

    private Preemptor.Turn forGrowth(Phase.Input input, Predicate<String> tenants) {
        return preemptor.forGrowth(
                () -> growth.openNodes(input),
                lacking(
                        input,
                        entry -> entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                                && !entry.job().getSpec().getHeld()
                                && tenants.test(entry.job().getTenant())),
                growth.delays()::isDelayed);
    }

    /** Returns some of the gangs that lack tasks or spares, by priority. */
    private List<JobEntry> lacking(Phase.Input input, Predicate<JobEntry> wanted) {
        ClusterState state = tracker.state();
        return state.growing().stream()
                .filter(next -> backoff.untilMillis(next.uid()) <= input.clusterMillis())
                .flatMap(next -> state.job(next.uid()).stream())
                .filter(entry -> JobFacts.isOwn(entry.job()) && wanted.test(entry))
                .toList();
    }

    /** Waits an interval, because the ledger has refused a plan. */
    void backOff(long now) {
        nextAt = now + INTERVAL_MILLIS;
    }

    void forget(String uid) {
        preemptor.forget(uid);
    }

    BlockedPreemptions blocked() {
        return preemptor.blocked();
    }
}
