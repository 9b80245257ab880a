package io.surestate.agent.environment;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.NicShare;
import io.surestate.api.v1.NodeSpec;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides which RDMA device files a task may open. Thread-safe.
 *
 * @param directory {@code /dev/infiniband}; it is listed for each task, because drivers may load after the agent starts
 */
public record RdmaAccess(RdmaPolicy policy, Path directory) {
    /** The verbs devices and the connection manager. The others, such as {@code umad0}, manage the fabric. */
    private static final String FOR_TASKS = "{uverbs[0-9]*,rdma_cm}";

    public static RdmaAccess of(RdmaPolicy policy) {
        return new RdmaAccess(policy, Path.of("/dev/infiniband"));
    }

    /** Adds each RDMA device file to the files that are granted or to those that are denied. */
    public GrantedDevices applyTo(GrantedDevices devices, DesiredTask task, NodeSpec node) {
        Set<String> all = new TreeSet<>();
        DeviceFiles.list(directory, FOR_TASKS).forEach(file -> all.add(file.toString()));
        node.getNicsList().forEach(nic -> all.addAll(nic.getFilesList()));
        return devices.withFiles(granted(task, node, all), all);
    }

    private Set<String> granted(DesiredTask task, NodeSpec node, Set<String> all) {
        NetworkMode network = task.getGroup().getNetwork();
        if (network == NetworkMode.NETWORK_MODE_NONE) {
            return Set.of();
        }
        boolean requested = network == NetworkMode.NETWORK_MODE_RDMA;
        return switch (policy) {
            case AUTO -> requested || !task.getNetwork().getIsolate() ? all : Set.of();
            case ALWAYS -> all;
            case REQUESTED -> requested ? held(task.getAllocation().getClaim(), node) : Set.of();
            case NEVER -> Set.of();
        };
    }

    private static Set<String> held(Claim claim, NodeSpec node) {
        Set<String> nics = claim.getNicsList().stream().map(NicShare::getNic).collect(Collectors.toSet());
        return node.getNicsList().stream()
                .filter(nic -> nics.contains(nic.getName()))
                .flatMap(nic -> nic.getFilesList().stream())
                .collect(Collectors.toSet());
    }
}
