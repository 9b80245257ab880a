package io.surestate.testkit.sim;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSpec;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.jobclass.ClassAdmission;
import io.surestate.scheduler.jobclass.ClassRefusal;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Random;

/**
 * Keeps two partitions with fixed limits, of which one gives whole nodes. Jobs enter them through the real admission, so each that it
 * accepts must also start. Not thread-safe.
 */
final class SimClassLimits {
    private static final List<String> NAMED = List.of("shared", "whole", "shared,whole", "whole,shared");
    private static final int PAUSE_MILLIS = 2_000;

    private final SimWorld world;
    private final Feasibility feasibility = new Feasibility(DefaultScheduler.probing());

    SimClassLimits(SimWorld world) {
        this.world = world;
    }

    /** Declares the classes until the cluster has them. */
    void begin() {
        world.client().look(state -> {
            if (!hasClasses(state)) {
                world.client()
                        .ask(
                                Envelope.newBuilder()
                                        .setPutResources(PutResources.newBuilder()
                                                .addResources(declared("shared", false, 5))
                                                .addResources(declared("whole", true, 14))),
                                done -> {});
            }
        });
        world.events().after(PAUSE_MILLIS, "", this::begin);
    }

    private static boolean hasClasses(ClusterState state) {
        return ResourceKinds.JOB_CLASS.in(state).containsKey("shared");
    }

    private static ConfigResource declared(String name, boolean exclusive, int cores) {
        JobClass.Builder one = JobClass.newBuilder().setName(name).setExclusive(exclusive);
        one.getMaxJobBuilder().getAmountsBuilder().setCpuMillicores(1_000L * cores);
        one.getPerUserBuilder().setNodes(exclusive ? 2 : 3).getAmountsBuilder().setCpuMillicores(1_000L * (cores + 1));
        one.getTotalBuilder().setNodes(4).getAmountsBuilder().setCpuMillicores(1_500L * cores);
        return ResourceKinds.JOB_CLASS
                .wrap(ResourceKinds.JOB_CLASS.admit(one.build()))
                .build();
    }

    /** Returns the validated job in some of the partitions if the leader would accept it there, and otherwise as it is. */
    Job admitted(Job job, ClusterState state) {
        if (!hasClasses(state) || !JobFacts.isOwn(job) || state.nodes().stream().noneMatch(NodeEntry::registered)) {
            return job;
        }
        Random random = world.random();
        Job.Builder classed = job.toBuilder();
        // A migration counts towards limits, but is not held to them.
        JobSpec.Builder spec =
                classed.getSpecBuilder().setMovable(false).setJobClass(NAMED.get(random.nextInt(NAMED.size())));
        spec.addAnnotationsBuilder().setKey(JobClasses.USER_ANNOTATION).setValue("u" + random.nextInt(2));
        spec.getGroupsBuilder(0).setExclusive(random.nextInt(3) == 0);
        try {
            Job admitted = ClassAdmission.admit(state, classed.build());
            if (!Feasibility.isHardwareKnown(state, admitted.getSpec())) {
                // The leader would accept it unchecked, which promises no start.
                return job;
            }
            boolean accepted = feasibility.refusal(state, admitted).isEmpty();
            world.events().count(accepted ? "class-accepted" : "class-infeasible");
            return accepted ? admitted : job;
        } catch (ClassRefusal refused) {
            world.events().count("class-refused");
            return job;
        }
    }
}
