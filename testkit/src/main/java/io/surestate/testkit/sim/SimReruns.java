package io.surestate.testkit.sim;

import io.surestate.api.GroupSize;
import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Random;

/** A user who requeues jobs from earlier checkpoint steps, kept or not, and releases those that this leaves held. Not thread-safe. */
final class SimReruns {
    private static final int PAUSE_MILLIS = 4_000;
    private static final long TIME_LIMIT_MILLIS = 3_600_000;

    private final SimWorld world;

    SimReruns(SimWorld world) {
        this.world = world;
    }

    /** Forbids a second start where the servers would admit that, and gives other jobs with checkpoints a rollback policy. */
    static Job varied(Job job, Random random) {
        Job.Builder changed = job.toBuilder();
        JobSpec.Builder spec = changed.getSpecBuilder();
        boolean rigid =
                spec.getGroupsList().stream().noneMatch(group -> GroupSize.elastic(group) || group.getSpares() > 0);
        if (rigid && !spec.hasStall() && random.nextInt(3) == 0) {
            spec.setNoRequeue(true).clearMovable().getRetryBuilder().setMaxAttempts(1);
        } else if (spec.hasCheckpoint()) {
            spec.getCheckpointBuilder().setRollBackAfter(1);
            spec.getRetryBuilder().setMaxAttempts(Math.max(3, spec.getRetry().getMaxAttempts()));
        }
        return changed.build();
    }

    /** Lets a job ignore cordons where the servers would admit that. */
    static Job ignoringCordons(Job job) {
        Job.Builder changed = job.toBuilder();
        JobSpec.Builder spec = changed.getSpecBuilder();
        if (spec.getNoRequeue()
                && (spec.getScheduler().isEmpty() || spec.getScheduler().equals(Names.SCHEDULER_DEFAULT))) {
            spec.setIgnoreCordons(true)
                    .setTimeLimitMillis(spec.getTimeLimitMillis() == 0 ? TIME_LIMIT_MILLIS : spec.getTimeLimitMillis());
        }
        return changed.build();
    }

    void begin() {
        world.events().after(1 + world.random().nextInt(PAUSE_MILLIS), "", () -> {
            world.client().look(this::act);
            begin();
        });
    }

    private void act(ClusterState state) {
        List<Job> jobs = state.jobs().stream()
                .map(JobEntry::job)
                .filter(job -> job.getSpec().hasCheckpoint())
                .toList();
        if (world.faults().over()) {
            jobs.stream().filter(job -> job.getSpec().getHeld()).forEach(this::release);
        } else if (!jobs.isEmpty()) {
            Job job = world.pick(jobs);
            long step = Math.max(
                    0,
                    job.getStatus().getCheckpoint().getStep() - world.random().nextInt(4));
            Envelope.Builder command = Envelope.newBuilder();
            command.getRequeueJobBuilder()
                    .setTenant(job.getTenant())
                    .setJob(job.getUid())
                    .setFromStep(step);
            world.client()
                    .ask(command, done -> world.events().count(done.hasRejected() ? "rollback-refused" : "rollback"));
        }
    }

    private void release(Job job) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getAmendJobBuilder()
                .setTenant(job.getTenant())
                .setJob(job.getUid())
                .setHeld(false);
        world.client().ask(command, done -> world.events().count("job-release"));
    }
}
