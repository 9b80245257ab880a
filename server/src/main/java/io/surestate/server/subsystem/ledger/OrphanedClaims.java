package io.surestate.server.subsystem.ledger;

import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.ClaimTurns;
import io.surestate.log.v1.Envelope;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Planner;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Withdraws the turns that were claimed by a scheduler whose lease has ended or gone to another principal. It reads the jobs only after
 * an election, and when a principal that has claimed has no lease. Only the leader loop calls it, except where a method says otherwise.
 */
final class OrphanedClaims implements Controller {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ControllerContext at;
    private final Planner planner;
    private final SchedulerLeases leases;

    /** Holds those that may have claims. */
    private final Set<Claimant> claimants = new HashSet<>();

    private boolean mustRead;
    private boolean withdrawing;
    private long dueNanos;

    /** @param tenant is empty if its claims can be for any */
    private record Claimant(String scheduler, String tenant, String principal) {
        static Claimant of(Job job) {
            return new Claimant(
                    job.getSpec().getScheduler(),
                    job.getTenant(),
                    job.getStatus().getTurn().getClaimant());
        }
    }

    private record Found(Set<Claimant> claimants, List<String> orphans) {}

    OrphanedClaims(ControllerContext at, Planner planner, SchedulerLeases leases) {
        this.at = at;
        this.planner = planner;
        this.leases = leases;
    }

    /** Notes that a request to claim turns has been decided. Any thread may call this. */
    void claimed(String scheduler, String tenant, String principal) {
        at.loop().execute(() -> claimants.add(new Claimant(scheduler, tenant, principal)));
    }

    @Override
    public Optional<Planner> planner() {
        return Optional.of(planner);
    }

    @Override
    public void begin(long term) {
        mustRead = true;
        withdrawing = false;
        dueNanos = at.monotonicNanos().getAsLong() + TimeUnit.MILLISECONDS.toNanos(LedgerLimits.SCHEDULER_LEASE_MILLIS);
    }

    @Override
    public void end() {
        claimants.clear();
    }

    @Override
    public void poll() {
        long now = at.monotonicNanos().getAsLong();
        if (now - dueNanos < 0 || withdrawing || !planner.isReady()) {
            return;
        }
        dueNanos = now + INTERVAL_NANOS;
        mustRead |= claimants.removeIf(claimant -> !hasLease(claimant));
        if (mustRead) {
            ClusterState state = at.views().newest().state();
            planner.plan(() -> read(state), this::withdraw);
        }
    }

    private boolean hasLease(Claimant claimant) {
        return leases.serves(claimant.scheduler(), claimant.tenant(), claimant.principal());
    }

    /** This runs on the planner's thread. */
    private Found read(ClusterState state) {
        List<Job> claimed = state.jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getStatus().hasTurn())
                .toList();
        return new Found(
                claimed.stream().map(Claimant::of).collect(Collectors.toSet()),
                claimed.stream()
                        .filter(job -> !hasLease(Claimant.of(job)))
                        .map(Job::getUid)
                        .limit(LedgerLimits.TURNS_PER_REQUEST_MAX)
                        .toList());
    }

    /** The claimants of the orphans are noted too, so that the jobs are read again until none is left. */
    private void withdraw(Found found) {
        mustRead = false;
        claimants.addAll(found.claimants());
        if (!found.orphans().isEmpty()) {
            withdrawing = true;
            at.proposals()
                    .propose(
                            Envelope.newBuilder()
                                    .setClaimTurns(ClaimTurns.newBuilder().addAllWithdraw(found.orphans())),
                            (outcome, failure) -> withdrawing = false);
        }
    }
}
