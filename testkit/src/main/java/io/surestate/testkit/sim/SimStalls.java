package io.surestate.testkit.sim;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.StallJob;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;

/** Declares running jobs stalled, as the leader does, but at any moment and from a state that may be outdated. Not thread-safe. */
final class SimStalls {
    private static final int PAUSE_MILLIS = 4_000;
    private static final int ATTEMPTS = 1_000;
    /** The simulated tasks never stall by themselves. */
    private static final long TIMEOUT_MILLIS = 3_600_000;

    private final SimWorld world;

    SimStalls(SimWorld world) {
        this.world = world;
    }

    /** Half of the jobs without checkpoints save their state. Both kinds get a stall policy, and attempts to survive every stall. */
    static Job watched(Job job) {
        Job.Builder changed = job.toBuilder();
        if (!job.getSpec().hasCheckpoint()) {
            if (!job.getSpec().getMovable()) {
                return job;
            }
            changed.getSpecBuilder()
                    .getSavesStateBuilder()
                    .setIntervalMillis(1_000L * job.getSpec().getPriority());
        }
        changed.getSpecBuilder().getStallBuilder().setTimeoutMillis(TIMEOUT_MILLIS);
        // Some backoffs become too long for a restart in place.
        changed.getSpecBuilder().getRetryBuilder().setMaxAttempts(ATTEMPTS).setBackoffMaxMillis(15_000);
        return changed.build();
    }

    void begin() {
        world.events().after(1 + world.random().nextInt(PAUSE_MILLIS), "", () -> {
            if (!world.faults().over()) {
                world.client().look(this::stallOne);
                begin();
            }
        });
    }

    private void stallOne(ClusterState state) {
        List<JobEntry> running = state.jobs().stream()
                .filter(entry -> entry.job().getSpec().hasStall() && entry.count(TaskState.TASK_STATE_RUNNING) > 0)
                .toList();
        if (running.isEmpty()) {
            return;
        }
        JobEntry entry = world.pick(running);
        StallJob.Builder stall = StallJob.newBuilder()
                .setJobUid(entry.job().getUid())
                .setAttempt(entry.job().getStatus().getAttempt());
        if (world.random().nextBoolean()) {
            Task suspect = world.pick(entry.tasks());
            stall.addSuspectsBuilder()
                    .setGroup(suspect.getGroup())
                    .setIndex(suspect.getIndex())
                    .setNode(suspect.getNode());
        }
        String kind = stall.getSuspectsCount() > 0 ? "stall-with-suspect" : "stall-without-suspect";
        world.events().note(kind + " " + stall.getJobUid());
        world.client()
                .ask(
                        Envelope.newBuilder().setStallJob(stall),
                        done -> world.events().count(done.hasRejected() ? "stall-refused" : kind));
    }
}
