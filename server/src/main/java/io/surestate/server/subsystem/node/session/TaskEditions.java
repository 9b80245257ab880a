package io.surestate.server.subsystem.node.session;

import io.surestate.api.StepProtocol;
import io.surestate.api.slurm.SlurmEditions;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnvVar;

/** Gives the cluster's edition of strict Slurm mode to the tasks of strict jobs that a client before 0.7.0 has submitted. Pure. */
final class TaskEditions {
    private TaskEditions() {}

    static DesiredTask forStart(ClusterMeta meta, DesiredTask task) {
        if (task.getStarted()
                || task.getStop()
                || !has(task, StepProtocol.STRICT_VARIABLE)
                || has(task, StepProtocol.EDITION_VARIABLE)) {
            return task;
        }
        DesiredTask.Builder completed = task.toBuilder();
        completed
                .getGroupBuilder()
                .addEnv(EnvVar.newBuilder()
                        .setName(StepProtocol.EDITION_VARIABLE)
                        .setValue(Integer.toString(SlurmEditions.of(meta))));
        return completed.build();
    }

    private static boolean has(DesiredTask task, String name) {
        return task.getGroup().getEnvList().stream()
                .anyMatch(variable -> variable.getName().equals(name));
    }
}
