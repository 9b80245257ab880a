package io.surestate.bench.supernode;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.manifest.hardware.SupernodeModel;
import java.util.List;

/**
 * Describes a job of a workload, which has one task on each of its nodes.
 *
 * @param perNode is the number of accelerators on each node
 * @param segment is the number of consecutive nodes that must share a rack, or 0
 */
record MixJob(Kind kind, int nodes, int perNode, int segment, long runMillis) {
    enum Kind {
        /** The job takes one node or a part of it. */
        SINGLE,
        /** The gang has the shape that sbatch gives it without any option for topology. */
        SBATCH,
        /** The gang has no option, and its command is recognized as training. */
        TRAINING,
        /** The gang has no option, and its command shows no type. */
        UNTYPED,
        /** The gang has small segments. */
        SLICED,
        /** The gang requires one rack, and takes most or all of it. */
        RACK,
        /** The gang has several segments that each take most of a rack. */
        LARGE;

        /** These gangs leave their topology to the scheduler. */
        static final List<Kind> GANGS = List.of(SBATCH, TRAINING, UNTYPED);
    }

    int accelerators() {
        return nodes * perNode;
    }

    /** Returns the job's accelerator time in milliseconds. */
    double work() {
        return (double) accelerators() * runMillis;
    }

    /** Returns the job as a client submits it. */
    Job request(String name, SupernodeModel model, long limitMillis) {
        Job.Builder job = Job.newBuilder().setName(name);
        TaskGroup.Builder group = job.getSpecBuilder()
                .setTimeLimitMillis(limitMillis)
                .addGroupsBuilder()
                .setName("main")
                .setCount(nodes)
                .addCommand("python3")
                .addCommand(kind == Kind.UNTYPED ? "main.py" : "train.py");
        group.getResourcesBuilder()
                .setCpuMillicores(1_000L * perNode)
                .setMemoryBytes((long) perNode << 30)
                .addDevicesBuilder()
                .setKind(model.kind())
                .setCount(perNode * model.devices() / model.accelerators());
        switch (kind) {
            case SBATCH -> group.setLeader(true).getTopologyBuilder().setSpread("node");
            case RACK -> group.getTopologyBuilder().setPack(model.level()).setRequired(true);
            case SLICED, LARGE ->
                group.getTopologyBuilder().setSliceTasks(segment).setSliceLevel(model.level());
            case SINGLE, TRAINING, UNTYPED -> {}
        }
        return job.build();
    }
}
