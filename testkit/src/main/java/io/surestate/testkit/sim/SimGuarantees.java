package io.surestate.testkit.sim;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.Envelope;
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
        submit();
        look();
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
        world.client().submit(gang(), accepted -> {});
        world.client().submit(TENANT, gang(), accepted -> {});
        world.events().after(SUBMIT_MILLIS + world.random().nextInt(SUBMIT_MILLIS), "", this::submit);
    }

    private Job gang() {
        Job.Builder job = Job.newBuilder().setName("reclaim-" + submitted++);
        job.getSpecBuilder()
                .setOnLeaseEnd(LeaseEnd.LEASE_END_STOP)
                .addGroupsBuilder()
                .setName("main")
                .setCount(world.settings().agents())
                .setMinCount(1)
                .addCommand("run")
                .getResourcesBuilder()
                .setCpuMillicores(taskMillicores())
                .setMemoryBytes(1L << 30);
        return SimJobs.withEnv(job.build(), SimTaskScript.RUN_MILLIS, RUN_MILLIS);
    }

    private void look() {
        if (world.faults().over()) {
            return;
        }
        world.leader()
                .map(leader -> leader.applyLoop().views().newest().state())
                .filter(state -> state.jobs().stream().anyMatch(JobEntry::awaitsGrowth))
                .ifPresent(state -> world.events().count("nominated-growth"));
        world.events().after(LOOK_MILLIS, "", this::look);
    }
}
