package io.surestate.statemachine.ledger;

import io.surestate.api.Names;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.HeldGang;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanResult;
import io.surestate.api.v1.Turn;
import io.surestate.log.v1.HoldPlan;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.JobEdit;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Gives the jobs of external schedulers their turn. The built-in queue plans a job with a claim like any other. Its gang then becomes a
 * hold of the claimant instead of a start, so that the job's own scheduler still decides whether and where it runs.
 */
final class Turns {
    private static final long BACKOFF_MILLIS_MIN = 1_000;
    private static final int DOUBLINGS_MAX = 16;

    private Turns() {}

    /** Returns the job of this gang, if the leader's queue has planned it and it waits for its turn. */
    static Optional<Job> awaitedBy(StateTransaction txn, GangPlacement gang, CommitContext commitContext) {
        if (!commitContext.caller().tenant().isEmpty()
                || !commitContext.scheduler().equals(Names.SCHEDULER_DEFAULT)
                || !commitContext.hold().isEmpty()) {
            return Optional.empty();
        }
        return txn.state()
                .job(gang.getJobUid())
                .map(JobEntry::job)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                        && job.getStatus().hasTurn()
                        && job.getStatus().getTurn().getHold().isEmpty());
    }

    /** Holds the resources of the gang at this position of its plan. */
    static GangCommit.Result grant(StateTransaction txn, Job job, GangPlacement gang, int position) {
        Outcome held = HoldPlanHandler.withinQueueLimits(
                txn,
                new Caller(job.getTenant(), job.getStatus().getTurn().getClaimant()),
                HoldPlan.newBuilder()
                        .setPlan(Plan.newBuilder()
                                .setScheduler(job.getSpec().getScheduler())
                                .addGangs(gang))
                        .setTtlMillis(LedgerLimits.TURN_MILLIS)
                        .build());
        if (held.hasRejected()) {
            Conflicts conflicts = new Conflicts(txn, position, job.getUid());
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_JOB, "turn", held.getRejected().getMessage(), "one that can be held");
            return new GangCommit.Result(Optional.empty(), conflicts.list());
        }
        PlanResult result = held.getPlan();
        if (!result.hasHold()) {
            return new GangCommit.Result(
                    Optional.empty(),
                    result.getConflictsList().stream()
                            .map(conflict ->
                                    conflict.toBuilder().setGang(position).build())
                            .toList());
        }
        edit(txn, job.getUid(), turn -> turn.setHold(result.getHold().getId()).setGrantedMillis(txn.timeMillis()));
        return new GangCommit.Result(
                Optional.of(result.getCommitted(0).toBuilder().setGang(position).build()), List.of());
    }

    /** Releases what is held for the jobs that their scheduler places with this plan, so that they can use each other's resources. */
    static void releaseFor(StateTransaction txn, Plan plan, Caller caller) {
        for (GangPlacement gang : plan.getGangsList()) {
            txn.state()
                    .job(gang.getJobUid())
                    .map(JobEntry::job)
                    .filter(job -> job.getStatus().hasTurn()
                            && gang.getPlacementsCount() > 0
                            && caller.mayTouch(job.getTenant())
                            && mayEnd(txn, caller, job)
                            && plan.getScheduler().equals(job.getSpec().getScheduler()))
                    .ifPresent(job -> release(txn, job));
        }
    }

    /** Returns whether the caller may end the job's turn, which belongs to its claimant as a hold does to its owner. */
    static boolean mayEnd(StateTransaction txn, Caller caller, Job job) {
        return !txn.hasLevel(FeatureLevels.OWNED_TURNS)
                || caller.anyOwner()
                || caller.tenant().isEmpty()
                || LeaseOwners.isOwner(
                        caller.principal(), job.getStatus().getTurn().getClaimant());
    }

    /** Returns whether the queue has made this hold as the turn of a job. */
    static boolean isTurn(StateTransaction txn, Hold hold) {
        return txn.state()
                .job(hold.getGangs(0).getJobUid())
                .filter(entry -> entry.job().getStatus().getTurn().getHold().equals(hold.getId()))
                .isPresent();
    }

    static void withdraw(StateTransaction txn, Job job) {
        release(txn, job);
        JobEdit edit =
                new JobEdit(txn, txn.state().job(job.getUid()).orElseThrow().job());
        edit.status().clearTurn();
        edit.commit();
    }

    /** Releases what is held for the jobs that this command has ended. */
    static void releaseOfFinished(StateTransaction txn) {
        if (txn.hasLevel(FeatureLevels.OWNED_TURNS)) {
            txn.changes().stream()
                    .flatMap(change ->
                            change instanceof Change.JobFinished finished ? Stream.of(finished.job()) : Stream.empty())
                    .toList()
                    .forEach(job -> release(txn, job));
        }
    }

    private static void release(StateTransaction txn, Job job) {
        txn.state()
                .hold(job.getStatus().getTurn().getHold())
                .filter(Holds::isActive)
                .ifPresent(hold -> Holds.free(txn, hold, HoldState.HOLD_STATE_RELEASED));
    }

    /** Counts a missed turn, if a job still names this hold as it ends. A start forgets that, and otherwise the backoff leaves the resources to others. */
    static void holdEnds(StateTransaction txn, Hold hold) {
        for (HeldGang gang : hold.getGangsList()) {
            boolean missed = txn.state()
                    .job(gang.getJobUid())
                    .filter(entry -> entry.job().getStatus().getTurn().getHold().equals(hold.getId()))
                    .isPresent();
            if (missed) {
                edit(
                        txn,
                        gang.getJobUid(),
                        turn -> turn.clearHold()
                                .clearGrantedMillis()
                                .setNotBeforeMillis(txn.timeMillis() + backoffMillis(turn.getMissed()))
                                .setMissed(turn.getMissed() + 1));
            }
        }
    }

    private static long backoffMillis(int missedBefore) {
        return Math.min(
                LedgerLimits.TURN_BACKOFF_MILLIS_MAX, BACKOFF_MILLIS_MIN << Math.min(DOUBLINGS_MAX, missedBefore));
    }

    private static void edit(StateTransaction txn, String uid, Consumer<Turn.Builder> change) {
        JobEdit edit = new JobEdit(txn, txn.state().job(uid).orElseThrow().job());
        change.accept(edit.status().getTurnBuilder());
        edit.commit();
    }
}
