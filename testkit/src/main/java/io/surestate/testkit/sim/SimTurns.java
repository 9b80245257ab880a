package io.surestate.testkit.sim;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.log.v1.ClaimTurns;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.ConfirmHold;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ReleaseHold;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Claims and withdraws the turns of the external schedulers' jobs, and takes, declines or misses those that come. Not thread-safe. */
final class SimTurns {
    private static final int PAUSE_MILLIS = 400;

    private final SimWorld world;
    private final SimClient client;
    private final Faults faults;
    private final Set<String> answered = new HashSet<>();
    private boolean claiming;

    SimTurns(SimWorld world, Faults faults) {
        this.world = world;
        this.client = world.client();
        this.faults = faults;
    }

    void begin() {
        world.events().after(1 + world.random().nextInt(PAUSE_MILLIS), "", () -> {
            client.look(this::act);
            begin();
        });
    }

    private void act(ClusterState state) {
        ClaimTurns.Builder claims = ClaimTurns.newBuilder().setScheduler(SimScheduler.NAME);
        for (JobEntry entry : state.jobs()) {
            Job job = entry.job();
            String hold = job.getStatus().getTurn().getHold();
            check(state, job, hold);
            if (!hold.isEmpty() && answered.add(hold)) {
                answer(state, job, hold);
            } else if (job.getStatus().hasTurn()) {
                if (!faults.over() && world.random().nextInt(20) == 0) {
                    claims.addWithdraw(job.getUid());
                }
            } else if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                    && !job.getStatus().hasArray()
                    && job.getSpec().getScheduler().equals(SimScheduler.NAME)) {
                claims.addClaim(job.getUid());
            }
        }
        if (!claiming && claims.getClaimCount() + claims.getWithdrawCount() > 0) {
            claiming = true;
            client.ask(Envelope.newBuilder().setClaimTurns(claims), done -> claiming = false);
        }
    }

    /** A job that names an ended hold would never be queued again, and one that runs with a claim would keep it for later attempts. */
    private static void check(ClusterState state, Job job, String hold) {
        boolean isHeld = state.hold(hold)
                .filter(own -> own.getState() == HoldState.HOLD_STATE_STANDING)
                .filter(own -> own.getGangs(0).getJobUid().equals(job.getUid()))
                .isPresent();
        if ((!hold.isEmpty() && !isHeld)
                || (job.getStatus().hasTurn() && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING)) {
            throw new AssertionError("job " + job.getUid() + " has a wrong turn: " + job.getStatus());
        }
    }

    private void answer(ClusterState state, Job job, String hold) {
        Envelope.Builder command = Envelope.newBuilder();
        String how = List.of("confirmed", "replaced", "declined", "missed")
                .get(world.random().nextInt(faults.over() ? 2 : 4));
        switch (how) {
            case "confirmed" -> command.setConfirmHold(ConfirmHold.newBuilder().setHold(hold));
            case "replaced" -> command.setCommitPlan(CommitPlan.newBuilder().setPlan(plan(state, job, hold)));
            case "declined" -> command.setReleaseHold(ReleaseHold.newBuilder().setHold(hold));
            default -> {
                world.events().count("turn-missed");
                return;
            }
        }
        client.ask(command, done -> {
            if (!done.hasRejected() && done.getPlan().getConflictsCount() == 0) {
                world.events().count("turn-" + how);
            }
        });
    }

    private static Plan.Builder plan(ClusterState state, Job job, String hold) {
        GangPlacement.Builder gang = GangPlacement.newBuilder()
                .setJobUid(job.getUid())
                .setGeneration(job.getGeneration())
                .setAttempt(job.getStatus().getAttempt());
        for (Allocation held : state.heldBy(hold)) {
            gang.addPlacementsBuilder()
                    .setGroup(held.getTask().getGroup())
                    .setIndex(held.getTask().getIndex())
                    .setNode(held.getNode())
                    .setNodeEpoch(state.node(held.getNode())
                            .orElseThrow()
                            .node()
                            .getStatus()
                            .getEpoch())
                    .setClaim(held.getClaim());
        }
        return Plan.newBuilder()
                .setScheduler(SimScheduler.NAME)
                .setMode(PlanMode.PLAN_MODE_PER_GROUP)
                .addGangs(gang);
    }
}
