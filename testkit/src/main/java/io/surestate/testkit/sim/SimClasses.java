package io.surestate.testkit.sim;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Keeps two partitions, of which the owners' preempts the guests', and fair share among users. Not thread-safe. */
final class SimClasses {
    private static final String OWNERS = "owners";
    private static final String GUESTS = "guests";

    private final SimWorld world;

    SimClasses(SimWorld world) {
        this.world = world;
    }

    /** The same job in one of the partitions, and of one of three users. */
    static Job classed(Job job, Random random) {
        Job.Builder changed = job.toBuilder();
        changed.getSpecBuilder()
                .setJobClass(random.nextBoolean() ? OWNERS : GUESTS)
                .addAnnotationsBuilder()
                .setKey(JobClasses.USER_ANNOTATION)
                .setValue("u" + random.nextInt(3));
        return changed.build();
    }

    /** What the leader's admission adds. The simulation submits jobs whether or not their class exists just then. */
    static Job admitted(Job job) {
        Job.Builder changed = job.toBuilder();
        changed.getSpecBuilder()
                .getGroupsBuilderList()
                .forEach(group -> group.setJobClass(job.getSpec().getJobClass()));
        return changed.build();
    }

    void begin() {
        SimResources resources = new SimResources(world);
        for (String name : List.of(OWNERS, GUESTS)) {
            resources.keep(
                    () -> declared(name),
                    state -> Optional.ofNullable(
                                    ResourceKinds.JOB_CLASS.in(state).get(name))
                            .filter(now -> now.getNodeSelectorCount() == 0
                                    && now.getPerUser().getRunningJobs() > 0)
                            .isPresent());
        }
        resources.keep(
                () -> ConfigResource.newBuilder()
                        .setQueuesettings(ResourceKinds.QUEUE_SETTINGS.admit(ClusterQueueSettings.newBuilder()
                                .setUserFairShare(true)
                                .build()))
                        .build(),
                state -> state.meta().getQueueSettings().getUserFairShare());
    }

    /** While faults last, a class may lack a node or let nothing run. */
    private ConfigResource declared(String name) {
        Random random = world.random();
        boolean faulty = !world.faults().over();
        JobClass.Builder one = JobClass.newBuilder().setName(name);
        one.getPerUserBuilder().setRunningJobs(faulty ? random.nextInt(3) : 2);
        if (faulty && random.nextBoolean()) {
            one.addNodeSelector("name!=" + world.pick(world.nodes()).name());
        }
        if (name.equals(GUESTS)) {
            one.addPreemptedBy(OWNERS).setPriority(-10);
        }
        return ResourceKinds.JOB_CLASS
                .wrap(ResourceKinds.JOB_CLASS.admit(one.build()))
                .build();
    }
}
