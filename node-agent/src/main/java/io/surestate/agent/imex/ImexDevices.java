package io.surestate.agent.imex;

import io.surestate.agent.cgroup.DeviceNode;
import io.surestate.agent.discovery.SysfsFiles;
import io.surestate.agent.environment.DeviceFiles;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.api.Names;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The device files of IMEX channels. NVIDIA's driver creates at most that of channel 0, and CUDA uses the lowest channel that a
 * process can open. Source: https://docs.nvidia.com/multi-node-nvlink-systems/imex-guide/imexchannels.html. Thread-safe.
 *
 * @param root the node's root directory
 */
public record ImexDevices(Path root) {
    private static final String DIRECTORY = "dev/nvidia-caps-imex-channels";
    private static final Pattern MAJOR = Pattern.compile("(?m)^\\s*(\\d{1,4}) nvidia-caps-imex-channels$");
    private static final Pattern COUNT = Pattern.compile("(?m)^ImexChannelCount: (\\d{1,9})$");
    private static final int DEFAULT_COUNT = 2_048;
    private static final Program MKNOD = new Program("mknod", Program.Bounds.ofSystem(Duration.ofSeconds(30)));

    public static final ImexDevices OF_THIS_NODE = new ImexDevices(Path.of("/"));

    /** Adds the number of channels to a node that is in an NVLink domain. */
    public NodeSpec offeredIn(NodeSpec node) {
        return Supernodes.nvlinkDomain(node).isEmpty() || major().isEmpty()
                ? node
                : node.toBuilder().setImexChannels(count()).build();
    }

    /** Replaces channel 0, which comes with each GPU, by the job's own. */
    public GrantedDevices applyTo(GrantedDevices devices, DesiredTask task) {
        if (!task.getAllocation().hasImexChannel()) {
            return devices;
        }
        List<String> all = new ArrayList<>(List.of(file(0).toString()));
        DeviceFiles.list(root.resolve(DIRECTORY), "channel*").forEach(file -> all.add(file.toString()));
        return devices.withOnly(file(number(task)).toString(), all);
    }

    /** All channels but the task's, by number, since the files of later jobs do not exist yet. */
    public List<DeviceNode> deniedTo(DesiredTask task, NodeSpec node) {
        if (!confines(task, node)) {
            return List.of();
        }
        return major().stream()
                .flatMap(major -> IntStream.range(0, count())
                        .filter(channel -> !hasChannel(task) || channel != number(task))
                        .mapToObj(channel -> new DeviceNode(false, major, channel)))
                .toList();
    }

    /** The directory of all channels, if the task must not see the others' files. */
    public List<Path> hiddenFrom(DesiredTask task, NodeSpec node) {
        return confines(task, node) ? List.of(root.resolve(DIRECTORY)) : List.of();
    }

    /** The file that the task finds in the directory that is {@linkplain #hiddenFrom hidden}. */
    public List<Path> shownTo(DesiredTask task, NodeSpec node) {
        Path own = file(number(task));
        return confines(task, node) && hasChannel(task) && Files.exists(own) ? List.of(own) : List.of();
    }

    private static boolean confines(DesiredTask task, NodeSpec node) {
        return node.getImexChannels() > 0 || task.getAllocation().hasImexChannel();
    }

    /** Creates a channel's file unless it is there, with the number that the loaded driver has. May block. */
    public void create(int channel) throws IOException {
        int major = major().filter(known -> channel < count())
                .orElseThrow(() -> new IOException(Names.message(
                        "IMEX channel", Integer.toString(channel), "one that this node's NVIDIA driver has")));
        Path file = file(channel);
        // Two tasks of a job may start at once.
        synchronized (MKNOD) {
            if (DeviceNode.of(file).equals(Optional.of(new DeviceNode(false, major, channel)))) {
                return;
            }
            Path directory = root.resolve(DIRECTORY);
            if (!Files.isDirectory(directory)) {
                Files.setPosixFilePermissions(
                        Files.createDirectories(directory), PosixFilePermissions.fromString("rwxr-xr-x"));
            }
            Files.deleteIfExists(file);
            MKNOD.execute(
                    List.of("-m", "666", file.toString(), "c", Integer.toString(major), Integer.toString(channel)));
        }
    }

    /** Says whether the driver is loaded, and has channels. */
    public boolean exist() {
        return major().isPresent();
    }

    /** Whether the driver has channels, and the file of channel 0 is missing. */
    public boolean lacksSharedChannel() {
        return !Files.exists(file(0)) && exist();
    }

    /** A task without devices gets none, not even channel 0. */
    private static boolean hasChannel(DesiredTask task) {
        return task.getAllocation().hasImexChannel()
                || task.getAllocation().getClaim().getDevicesCount() > 0;
    }

    private static int number(DesiredTask task) {
        return task.getAllocation().getImexChannel().getNumber();
    }

    private Path file(int channel) {
        return root.resolve(DIRECTORY).resolve("channel" + channel);
    }

    private Optional<Integer> major() {
        return find(MAJOR, "proc/devices");
    }

    private int count() {
        return find(COUNT, "proc/driver/nvidia/params").orElse(DEFAULT_COUNT);
    }

    private Optional<Integer> find(Pattern line, String file) {
        return line.matcher(SysfsFiles.text(root.resolve(file)))
                .results()
                .findFirst()
                .map(found -> Integer.valueOf(found.group(1)));
    }
}
