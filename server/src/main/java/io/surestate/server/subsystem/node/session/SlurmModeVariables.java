package io.surestate.server.subsystem.node.session;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnvVar;
import io.surestate.statemachine.node.AgentVersions;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;

/** Gives a task the variables without which an agent of 0.8.0 and its srun do not behave as Slurm does. Pure. */
final class SlurmModeVariables {
    private static final List<EnvVar> VARIABLES = List.of(
            EnvVar.newBuilder().setName("SLURM_SURESTATE_STRICT").setValue("1").build(),
            EnvVar.newBuilder().setName("SLURM_SURESTATE_EDITION").setValue("3").build());

    private SlurmModeVariables() {}

    /** They replace those with which the job was submitted. */
    static DesiredTask forStart(ClusterState state, DesiredTask task) {
        if (task.getStarted()
                || task.getStop()
                || state.node(task.getAllocation().getNode())
                        .filter(entry -> AgentVersions.isLastRelease(
                                entry.node().getStatus().getAgentVersion()))
                        .isEmpty()) {
            return task;
        }
        List<EnvVar> others = task.getGroup().getEnvList().stream()
                .filter(given ->
                        VARIABLES.stream().noneMatch(own -> own.getName().equals(given.getName())))
                .toList();
        DesiredTask.Builder completed = task.toBuilder();
        completed.getGroupBuilder().clearEnv().addAllEnv(others).addAllEnv(VARIABLES);
        return completed.build();
    }
}
