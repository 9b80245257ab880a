package io.surestate.api;

import io.surestate.api.v1.InitContainer;
import io.surestate.api.v1.TaskGroup;

/** What an init container inherits from its group. */
public final class InitContainers {
    private InitContainers() {}

    /** The group as it would be if the init container were its only container. */
    public static TaskGroup asGroup(TaskGroup group, InitContainer init) {
        return TaskGroup.newBuilder()
                .setName(group.getName())
                .setCount(group.getCount())
                .setResources(group.getResources())
                .setNetworkValue(group.getNetworkValue())
                .setUser(group.getUser())
                .setImage(init.getImage().isEmpty() ? group.getImage() : init.getImage())
                .addAllCommand(init.getCommandList())
                .addAllEnv(init.getEnvList())
                .setWorkingDir(init.getWorkingDir())
                .setImageEntrypoint(init.getImageEntrypoint())
                .setImageWorkingDir(init.getImageWorkingDir())
                .addAllMounts(init.getMountsList())
                .addAllSecrets(init.getSecretsList())
                .build();
    }
}
