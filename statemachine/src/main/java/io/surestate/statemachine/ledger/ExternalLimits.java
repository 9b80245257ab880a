package io.surestate.statemachine.ledger;

import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.HeldGang;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Placement;
import io.surestate.log.v1.WindowStart;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;

/**
 * Applies quotas, class limits and advance reservations to the gangs of an external scheduler, by the rules of the built-in one. For
 * one command.
 */
final class ExternalLimits {
    private final String tenant;
    private final QuotaCheck quotas;
    private final ReservationCheck reservations;

    /** The timestamp until which the gangs may keep their nodes, whatever their time limits. */
    private final long heldUntil;

    private ExternalLimits(StateTransaction txn, String tenant, List<WindowStart> windowStarts, long holdMillis) {
        this.tenant = tenant;
        this.quotas = new QuotaCheck(txn.state(), tenant);
        this.reservations = new ReservationCheck(txn.state().policy(), tenant, txn.timestampMillis(), windowStarts);
        this.heldUntil = txn.timestampMillis() + Math.max(1, holdMillis);
    }

    /**
     * Empty if no limit can apply, and for the built-in scheduler. That is the only caller without a tenant; the name in a plan proves
     * nothing.
     *
     * @param holdMillis for how long the command holds its allocations; 0 = it binds or nominates them
     */
    static Optional<ExternalLimits> of(
            StateTransaction txn, Caller caller, List<WindowStart> windowStarts, long holdMillis) {
        return txn.state().quotas().isEnabled()
                        && txn.hasLevel(FeatureLevels.EXTERNAL_LIMITS)
                        && !caller.tenant().isEmpty()
                ? Optional.of(new ExternalLimits(txn, caller.tenant(), windowStarts, holdMillis))
                : Optional.empty();
    }

    /**
     * Checks a gang that the transaction has placed. A job is charged only for what it uses more than before, so it can move while its
     * tenant is at the quota.
     */
    void checkPlaced(ClusterState before, StateTransaction txn, GangPlacement gang, Conflicts conflicts) {
        ClusterState state = txn.state();
        Optional<Job> job = state.job(gang.getJobUid()).map(JobEntry::job);
        Quantities request = job.isPresent()
                ? state.quotas().ofJob(gang.getJobUid()).minus(before.quotas().ofJob(gang.getJobUid()))
                : measure(state, state.named(tenant, gang.getName()));
        quotas.check(state, job, request, conflicts);
        reservations.check(
                gang.getPlacementsList().stream().map(Placement::getNode).toList(), until(txn, job), conflicts);
    }

    /** Checks a gang of a hold that is being confirmed. Limits may have been lowered since the hold was made, and windows are nearer. */
    void checkHeld(StateTransaction txn, HeldGang gang, List<Allocation> held, Conflicts conflicts) {
        Optional<Job> job = txn.state().job(gang.getJobUid()).map(JobEntry::job);
        checkKept(txn, job, held, until(txn, job), conflicts);
    }

    /** Checks a gang of a hold that is being renewed. It needs its nodes only until the hold expires. */
    void checkRenewed(StateTransaction txn, HeldGang gang, List<Allocation> held, Conflicts conflicts) {
        checkKept(txn, txn.state().job(gang.getJobUid()).map(JobEntry::job), held, heldUntil, conflicts);
    }

    private void checkKept(
            StateTransaction txn, Optional<Job> job, List<Allocation> held, long until, Conflicts conflicts) {
        int jobs = job.filter(ExternalLimits::runs).isPresent() ? 0 : 1;
        conflicts.aboutTheGang();
        quotas.check(txn.state(), job, ClassLimit.counted(measure(txn.state(), held), held.size(), jobs), conflicts);
        reservations.check(held.stream().map(Allocation::getNode).toList(), until, conflicts);
    }

    private static Quantities measure(ClusterState state, List<Allocation> allocations) {
        return allocations.stream()
                .map(allocation -> state.quotas().measure(state, allocation))
                .reduce(Quantities.ZERO, Quantities::plus);
    }

    private static boolean runs(Job job) {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
    }

    /** The timestamp by which the gang has ended. A named allocation has no time limit. */
    private long until(StateTransaction txn, Optional<Job> job) {
        long end = job.filter(one -> one.getSpec().getTimeLimitMillis() != 0)
                .map(one -> runs(one)
                        ? one.getStatus().getExpiresMillis() + txn.wallOffsetMillis()
                        : txn.timestampMillis() + one.getSpec().getTimeLimitMillis())
                .orElse(Long.MAX_VALUE);
        return Math.max(end, heldUntil);
    }
}
