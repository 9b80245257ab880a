package io.surestate.agent.imex;

import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * Creates the device file of a task's IMEX channel. The file stays for later jobs, as only its holders can open it.
 *
 * @param withoutDaemon says whether the node takes GPU tasks although its NVLink domain has no IMEX daemon here
 */
public record ImexStage(ImexDevices devices, BooleanSupplier withoutDaemon) implements TaskStage {
    private static final String MULTI_NODE_NVLINK = "NCCL_MNNVL_ENABLE";

    @Override
    public String name() {
        return "imex";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_NETWORK_FAILED;
    }

    /** Without the daemon, NCCL fails instead of using the network, unless this variable turns multi-node NVLink off. A job's own value stays. */
    @Override
    public DesiredTask contribute(DesiredTask task) {
        if (task.getAllocation().getClaim().getDevicesCount() == 0
                || !withoutDaemon.getAsBoolean()
                || task.getGroup().getEnvList().stream()
                        .anyMatch(variable -> variable.getName().equals(MULTI_NODE_NVLINK))) {
            return task;
        }
        DesiredTask.Builder told = task.toBuilder();
        told.getGroupBuilder().addEnvBuilder().setName(MULTI_NODE_NVLINK).setValue("0");
        return told.build();
    }

    @Override
    public void prestart(Launch launch) throws IOException {
        Allocation allocation = launch.task().getAllocation();
        if (allocation.hasImexChannel()) {
            devices.create(allocation.getImexChannel().getNumber());
        }
    }
}
