package io.surestate.agent.launch;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.agent.cgroup.DeviceNode;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.oci.AccountFiles;
import io.surestate.agent.oci.ContainerCgroup;
import io.surestate.agent.oci.ContainerOptions;
import io.surestate.agent.oci.ContainerPrograms;
import io.surestate.agent.oci.ContainerSpec;
import io.surestate.agent.oci.RootFs;
import io.surestate.agent.stage.Launch;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.TaskGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * The directories and the runtime configuration of one container of a task.
 *
 * @param position among the containers of its task, in the order in which they run
 * @param upper gets what the container changes of the image's files
 */
record ContainerBundle(int position, Path path, Path upper, Path overlayWork) {
    /**
     * What all containers of a task have in common.
     *
     * @param environment all that a container gets, made of its group and of what its image comes with
     * @param directories of the task's own, at the same paths within; the working directory first
     * @param cgroup empty = the runtime's choice
     * @param pins has the sources of mounts
     * @param launch has what the stages add
     */
    record Start(
            String user,
            String groupName,
            Accounts.Numbers account,
            BiFunction<TaskGroup, Map<String, String>, Map<String, String>> environment,
            List<Path> directories,
            GrantedDevices devices,
            Optional<ContainerCgroup> cgroup,
            PinnedSources pins,
            Launch launch) {}

    static ContainerBundle main(TaskDirectory directory, int position) {
        return new ContainerBundle(position, directory.bundle(), directory.upper(), directory.overlayWork());
    }

    static ContainerBundle init(TaskDirectory directory, int position) {
        Path path = directory.bundle().resolve("init-" + position);
        return new ContainerBundle(position, path, path.resolve("upper"), path.resolve("overlay"));
    }

    Path rootfs() {
        return path.resolve("rootfs");
    }

    /** Returns the program that the container runs. */
    String write(TaskGroup requested, RootFs unpacked, List<Mount> mounts, Start start, ContainerOptions options)
            throws IOException {
        for (Path made : List.of(upper, overlayWork, rootfs())) {
            Files.createDirectories(made);
        }
        // It is the container's root directory.
        Files.setPosixFilePermissions(upper, PosixFilePermissions.fromString("rwxr-xr-x"));
        RootFs image = unpacked.forAccount(start.account());
        TaskGroup group = withImageEnv(image.process().applyTo(requested), image);
        Path work = start.directories().get(0);
        String home = work.toString();
        List<Mount> all = new ArrayList<>(AccountFiles.write(
                image.directory(),
                start.pins().accountFiles(),
                path,
                start.user(),
                start.groupName(),
                start.account(),
                home));
        all.addAll(mounts);
        Map<String, String> variables = new LinkedHashMap<>(start.environment().apply(group, image.environment()));
        Launch.Container added = start.launch().container(position);
        variables.putAll(added.variables());
        all.addAll(added.mounts());
        boolean isMain = position == start.launch().task().getGroup().getInitContainersCount();
        List<String> command = isMain ? start.launch().withPrologue(group.getCommandList()) : group.getCommandList();
        ObjectNode spec = new ContainerSpec(
                        command,
                        start.launch().withSetupPath(variables),
                        group.getWorkingDir().isEmpty() ? home : group.getWorkingDir(),
                        start.account().uid(),
                        start.account().gid(),
                        all,
                        devices(start.devices()),
                        group.getNetwork() == NetworkMode.NETWORK_MODE_NONE,
                        start.cgroup())
                .json();
        Optional<Path> workingDir =
                new ContainerPrograms(spec, image.directory(), start.pins().files()).workingDirectory();
        if (workingDir.isPresent() && start.pins().isClosedToRoot(workingDir.get())) {
            ContainerSpec.enterDirectoryAsAccount(spec);
        }
        options.applyTo(spec, start.devices());
        Path config = path.resolve("config.json");
        Files.deleteIfExists(config);
        Files.writeString(added.configFile().orElse(config), spec.toPrettyString());
        if (added.configFile().isPresent()) {
            Files.createSymbolicLink(config, added.configFile().get());
        }
        return command.getFirst();
    }

    private static TaskGroup withImageEnv(TaskGroup group, RootFs image) {
        return group.getPreferImageEnv()
                ? group.toBuilder()
                        .clearEnv()
                        .addAllEnv(group.getEnvList().stream()
                                .filter(variable -> !image.environment().containsKey(variable.getName()))
                                .toList())
                        .build()
                : group;
    }

    private static NavigableMap<String, DeviceNode> devices(GrantedDevices granted) {
        NavigableMap<String, DeviceNode> nodes = new TreeMap<>();
        granted.files().forEach(file -> DeviceNode.of(Path.of(file)).ifPresent(node -> nodes.put(file, node)));
        return nodes;
    }
}
