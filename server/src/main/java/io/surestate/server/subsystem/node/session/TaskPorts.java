package io.surestate.server.subsystem.node.session;

import io.surestate.api.PortNames;
import io.surestate.api.Words;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.EnvVar;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Map;

/** Tells a task its job's named ports. They travel as variables, so agents need not know of them. Pure. */
final class TaskPorts {
    private TaskPorts() {}

    /** A task that is about to start, with the variables, or with an error if it has no ports. */
    static DesiredTask forStart(ClusterState state, JobEntry job, DesiredTask task) {
        List<String> names = job.job().getSpec().getPortsList();
        if (names.isEmpty()) {
            return task;
        }
        int own = task.getAllocation().getFirstPort();
        boolean independent = job.isIndependent(task.getAllocation().getTask().getGroup());
        int master = independent
                ? own
                : job.gangTasks().stream()
                        .filter(GangRanks::isMember)
                        .findFirst()
                        .flatMap(first -> state.allocation(first.getNode(), first.getAllocationId()))
                        .map(Allocation::getFirstPort)
                        // Rank 0 has ended already.
                        .orElse(own);
        DesiredTask.Builder desired = task.toBuilder();
        if (own == 0 || master == 0) {
            return desired.setStartErrorCode(EndCode.END_CODE_NETWORK_FAILED)
                    .setStartError(
                            "ports: no room for " + Words.counted(names.size(), "port")
                                    + " (expected: that many in a row, free on all nodes of the job, in the upper half of their masterPorts)")
                    .build();
        }
        Map<String, String> variables = PortNames.variables(names, own, master);
        variables.keySet().removeIf(name -> independent && name.startsWith(PortNames.MASTER_PREFIX));
        variables.forEach((name, value) -> desired.getGroupBuilder()
                .addEnv(EnvVar.newBuilder().setName(name).setValue(value)));
        return desired.build();
    }
}
