package io.surestate.testkit.sim;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.RestartScope;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Random;

/** Gives jobs a group of independent tasks, and keeps resizing it. Not thread-safe. */
final class SimRoles {

    private static final String GROUP = "workers";
    private static final int ENDLESS_MILLIS = 80_000_000;
    private static final int RESIZE_MILLIS = 5_000;

    private final SimWorld world;

    SimRoles(SimWorld world) {
        this.world = world;
    }

    /** Adds the group where the servers would admit it. Its tasks never use up their retries, so the job ends as it would have. */
    static Job varied(Job job, Random random) {
        JobSpec spec = job.getSpec();
        if (spec.getNoRequeue() || spec.getScheduler().equals(SimScheduler.NAME)) {
            return job;
        }
        boolean alone = !spec.hasCheckpoint() && !spec.hasStall() && !spec.hasSavesState() && random.nextInt(4) == 0;
        Job.Builder workers = job.toBuilder();
        TaskGroup.Builder group = workers.getSpecBuilder().clearGroups().addGroupsBuilder();
        group.setName(GROUP)
                .setRestart(RestartScope.RESTART_SCOPE_TASK)
                .setCount(1 + random.nextInt(4))
                .setMinCount(Math.min(group.getCount(), 1 + random.nextInt(2)))
                .addAllPools(spec.getGroups(0).getPoolsList())
                .addCommand("run")
                .getResourcesBuilder()
                .setCpuMillicores(250)
                .setMemoryBytes(1L << 28);
        int failing = random.nextInt(Math.min(4, spec.getRetry().getMaxAttempts()));
        Job scripted = SimJobs.withEnv(
                SimJobs.withEnv(workers.build(), SimTaskScript.FAILING_ATTEMPTS, failing),
                SimTaskScript.RUN_MILLIS,
                alone || failing > 0 || random.nextBoolean() ? 200 + random.nextInt(6_000) : ENDLESS_MILLIS);
        return alone
                ? scripted
                : job.toBuilder()
                        .setSpec(spec.toBuilder().addGroups(scripted.getSpec().getGroups(0)))
                        .build();
    }

    void begin() {
        world.events().after(1 + world.random().nextInt(RESIZE_MILLIS), "", () -> {
            if (!world.faults().over()) {
                world.client().look(this::resizeOne);
                begin();
            }
        });
    }

    private void resizeOne(ClusterState state) {
        List<JobEntry> jobs =
                state.jobs().stream().filter(JobEntry::hasIndependent).toList();
        if (!jobs.isEmpty()) {
            JobEntry entry = world.pick(jobs);
            Envelope.Builder command = Envelope.newBuilder();
            command.getResizeJobBuilder()
                    .setTenant(entry.job().getTenant())
                    .setJob(entry.job().getUid())
                    .setGroup(GROUP)
                    .setCount(1
                            + world.random()
                                    .nextInt(entry.group(GROUP).orElseThrow().getCount()));
            world.client().ask(command, done -> {});
        }
    }
}
