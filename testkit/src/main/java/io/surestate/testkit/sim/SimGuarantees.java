package io.surestate.testkit.sim;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.job.StoppingTask;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.JobEntry;

/**
 * Gives a second tenant a guarantee that keeps changing, and elastic gangs that reclaim it from the other jobs, to start and to grow. Not
 * thread-safe.
 */
final class SimGuarantees {
    private static final String TENANT = "owner";
    private static final long MIN_RUN_MILLIS = 500;
    private static final int SUBMIT_MILLIS = 8_000;
    private static final int RUN_MILLIS = 12_000;
    private static final int LOOK_MILLIS = 100;
    private static final int HANG_MILLIS = 90_000;
    private static final int SLOW_BORROWERS_MAX = 8;

    private final SimWorld world;
    private int submitted;

    SimGuarantees(SimWorld world) {
        this.world = world;
    }

    void begin() {
        new SimResources(world).keep(this::tenant, state -> true);
        Envelope.Builder setting = Envelope.newBuilder();
        setting.getSetQueueSettingsBuilder().getSettingsBuilder().setMinRunMillis(MIN_RUN_MILLIS);
        world.client().ask(setting, done -> world.events().count("min-run-time"));
        // A task that hangs keeps its power, so the excess of a budget would not end in time.
        if (world.settings().has(SimFeature.SLOW_VICTIMS) && !world.settings().has(SimFeature.POWER_BUDGET)) {
            submitSlowBorrowers();
            world.events().after(SUBMIT_MILLIS, "", this::submit);
        } else {
            submit();
        }
        look();
    }

    /** The youngest do the least harm as victims, and hang. All are cancelled in the end, since each fault makes them begin anew. */
    private void submitSlowBorrowers() {
        int count = Math.min(SLOW_BORROWERS_MAX, world.settings().agents());
        for (int at = 0; at < count; at++) {
            Job borrower =
                    SimJobs.withEnv(gang(1, 2 * HANG_MILLIS), SimHooks.HANG_MILLIS, at < count / 2 ? 0 : HANG_MILLIS);
            world.client()
                    .submit(
                            borrower,
                            accepted -> world.events()
                                    .after(HANG_MILLIS, "", () -> world.client().cancel(accepted.getUid(), false)));
        }
    }

    private long taskMillicores() {
        return 500L * world.settings().coresPerAgent() + 250;
    }

    private ConfigResource tenant() {
        Tenant.Builder tenant = Tenant.newBuilder().setName(TENANT);
        tenant.getGuaranteedBuilder()
                .setCpuMillicores(taskMillicores()
                        * (1 + world.random().nextInt(world.settings().agents())));
        return ResourceKinds.TENANT
                .wrap(ResourceKinds.TENANT.admit(tenant.build()))
                .build();
    }

    /** Submits a borrower and a gang of the owner, whose tasks each take more than half of a node. */
    private void submit() {
        if (world.faults().over()) {
            return;
        }
        world.client().submit(gang(world.settings().agents(), RUN_MILLIS), accepted -> {});
        world.client().submit(TENANT, gang(world.settings().agents(), RUN_MILLIS), accepted -> {});
        world.events().after(SUBMIT_MILLIS + world.random().nextInt(SUBMIT_MILLIS), "", this::submit);
    }

    private Job gang(int count, int runMillis) {
        Job.Builder job = Job.newBuilder().setName("reclaim-" + submitted++);
        job.getSpecBuilder()
                .setOnLeaseEnd(LeaseEnd.LEASE_END_STOP)
                .addGroupsBuilder()
                .setName("main")
                .setCount(count)
                .setMinCount(1)
                .addCommand("run")
                .getResourcesBuilder()
                .setCpuMillicores(taskMillicores())
                .setMemoryBytes(1L << 30);
        return SimJobs.withEnv(job.build(), SimTaskScript.RUN_MILLIS, runMillis);
    }

    private void look() {
        world.leader()
                .map(leader -> leader.applyLoop().views().newest().state())
                .ifPresent(state -> {
                    if (state.jobs().stream().anyMatch(JobEntry::awaitsGrowth)) {
                        world.events().count("nominated-growth");
                    }
                    if (state.nominatedJobs().stream()
                            .flatMap(uid -> state.nominatedFor(uid).stream())
                            .anyMatch(one -> one.getCreatedMillis() + StoppingTask.OVERDUE_MILLIS
                                    < state.meta().getTimeMillis())) {
                        world.events().count("slow-victim");
                    }
                });
        if (!world.faults().over() || world.events().nowMillis() < HANG_MILLIS) {
            world.events().after(LOOK_MILLIS, "", this::look);
        }
    }
}
