package io.surestate.testkit.sim;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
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
 * accepts must also start, unless the first boot of the pool shows that it is too large. Not thread-safe.
 */
final class SimClassLimits {
    private static final List<String> NAMED = List.of("shared", "whole", "shared,whole", "whole,shared");
    private static final int SHARED_CORES = 5;
    private static final int WHOLE_CORES = 14;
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
                                                .addResources(declared("shared", false, SHARED_CORES))
                                                .addResources(declared("whole", true, WHOLE_CORES))),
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
            boolean accepted = feasibility.refusal(state, admitted).isEmpty();
            world.events().count(accepted ? "class-accepted" : "class-infeasible");
            return accepted ? admitted : job;
        } catch (ClassRefusal refused) {
            world.events().count("class-refused");
            return job;
        }
    }

    /** Checks that a finished job was cancelled for its size only if it is too large for each of its partitions. */
    static void checkEnd(SimWorld world, Job job) {
        if (job.getStatus().getReason().matches(".* of class (shared|whole)\\).*")) {
            world.events().count("class-refused-late");
            for (String partition : JobClasses.named(job.getSpec()).split(",", -1)) {
                boolean whole = partition.equals("whole");
                long millicores = 0;
                for (TaskGroup group : job.getSpec().getGroupsList()) {
                    long ofTask =
                            whole || JobClasses.asStated(group.toBuilder()).getExclusive()
                                    ? 1_000L * world.settings().coresPerAgent()
                                    : group.getResources().getCpuMillicores();
                    millicores += ofTask * (group.getCount() + group.getSpares());
                }
                world.invariants()
                        .expect(
                                millicores > 1_000L * (whole ? WHOLE_CORES : SHARED_CORES),
                                "job " + job.getName() + " fits " + partition + ", and was cancelled: "
                                        + job.getStatus().getReason());
            }
        }
    }
}
