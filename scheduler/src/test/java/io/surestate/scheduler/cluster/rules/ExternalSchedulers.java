package io.surestate.scheduler.cluster.rules;

import io.surestate.api.Names;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Turn;
import io.surestate.log.v1.ClaimTurns;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Tick;
import io.surestate.statemachine.state.JobEntry;

/** Does what external schedulers would do that claim the turns of their jobs. Each part of a cluster has a principal of its own. */
record ExternalSchedulers(Driver driver) {
    /** This one takes each turn at once. */
    static final String PROMPT = "prompt";

    /** This one lets the first two turns of each job pass. */
    static final String SLOW = "slow";

    void run() {
        if (nextMillis() <= driver.now()) {
            driver.history.note("a turn passes");
            driver.cluster.apply(Envelope.newBuilder().setTick(Tick.getDefaultInstance()));
        }
        for (JobEntry entry : driver.state().jobs()) {
            Job job = entry.job();
            JobStatus status = job.getStatus();
            String scheduler = job.getSpec().getScheduler();
            if (scheduler.equals(Names.SCHEDULER_DEFAULT)
                    || status.getPhase() != JobPhase.JOB_PHASE_PENDING
                    || status.hasArray()) {
                continue;
            }
            if (!status.hasTurn()) {
                driver.cluster.apply(Envelope.newBuilder()
                        .setPrincipal(job.getName().substring(0, 1))
                        .setClaimTurns(
                                ClaimTurns.newBuilder().setScheduler(scheduler).addClaim(job.getUid())));
            } else if ((scheduler.equals(PROMPT) || status.getTurn().getMissed() >= 2)
                    && !isCordoned(status.getTurn())) {
                driver.cluster.takeTurn(job.getUid());
            }
        }
    }

    /** The ledger would refuse to confirm such a turn, so it passes. */
    private boolean isCordoned(Turn turn) {
        return driver.state().heldBy(turn.getHold()).stream()
                .anyMatch(held ->
                        driver.state().node(held.getNode()).orElseThrow().cordoned());
    }

    /** Returns when the next turn passes. */
    long nextMillis() {
        return driver.state().holds().stream()
                .filter(hold -> hold.getState() == HoldState.HOLD_STATE_STANDING)
                .mapToLong(Hold::getExpiresMillis)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
