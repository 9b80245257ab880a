package io.surestate.agent.launch;

import io.surestate.agent.cgroup.DeviceNode;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.ContainerPrograms;
import io.surestate.agent.oci.ContainerSpec;
import io.surestate.agent.oci.ImageException;
import io.surestate.agent.oci.ImageStore;
import io.surestate.agent.oci.RootFs;
import io.surestate.api.ImageName;
import io.surestate.api.Names;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.TaskGroup;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Runs tasks from images: an OCI runtime becomes the task, on a writable layer of the task's own over the image's files. For threads that may be slow.
 *
 * @param images of the node
 * @param runtime program that knows {@code run}, {@code exec} and {@code delete} as runc does
 * @param state directory in which it keeps what it runs
 * @param mounts below which tasks may mount
 */
public record Containers(ImageStore images, Path runtime, Path state, AllowedDirectories mounts) {
    private static final Duration DELETE_LIMIT = Duration.ofMinutes(1);
    private static final Duration HELP_LIMIT = Duration.ofSeconds(10);
    private static final String OVERLAY =
            "mount -t overlay overlay -o \"lowerdir=$1,upperdir=$2,workdir=$3\" \"$4\" && shift 4 && exec \"$@\"";

    private static final String REFUSAL = "echo \"surestate: $1: not in the image, or cannot be run\" >&2; exit \"$2\"";

    /**
     * The user, environment and mounts of a container.
     *
     * @param environment all that the program gets, made of what the image comes with
     * @param directories of the task's own, at the same paths within
     * @param controlGroup relative to the kernel's hierarchies; empty = the runtime's choice
     * @param pins empty for anonymous jobs
     */
    record Start(
            Accounts.Numbers account,
            UnaryOperator<Map<String, String>> environment,
            List<Path> directories,
            GrantedDevices devices,
            String controlGroup,
            Optional<PinnedSources> pins) {}

    /** Makes the bundle. The command that becomes the task comes back. @throws ImageException if the image or a mount is refused */
    List<String> prepare(DesiredTask task, TaskDirectory directory, Start start) throws IOException {
        TaskGroup group = task.getGroup();
        ImageName name = ImageName.parse(group.getImage())
                .orElseThrow(() -> new ImageException(Names.message("image", group.getImage(), "an image's name")));
        Optional<PinnedSources> pins = start.pins();
        RootFs image = pins.isPresent() ? images.resolve(name, pins.get()::checkLayout) : images.resolve(name);
        boolean pinned = pins.isPresent() && image.digest().isEmpty();
        String lower = (pinned ? pins.get().pin("image", image.directory()) : image.directory()).toString();
        if (lower.matches(".*[,:\\\\].*")) {
            throw new ImageException(Names.message("image", lower, "a path without comma, colon and backslash"));
        }
        for (Path made : List.of(directory.upper(), directory.overlayWork(), directory.rootfs())) {
            Files.createDirectories(made);
        }
        Files.writeString(directory.image(), image.digest() + "\n", StandardCharsets.US_ASCII);
        TaskGroup filled = image.process().applyTo(group);
        Files.writeString(
                directory.bundle().resolve("config.json"),
                spec(filled, directory, image, start).text());
        String program = filled.getCommand(0);
        int refusal = new ContainerPrograms(directory.bundle(), image.directory()).exitCodeOf(program);
        if (refusal != 0) {
            return List.of("sh", "-c", REFUSAL, "sh", program, Integer.toString(refusal));
        }
        List<String> command = new ArrayList<>(List.of(
                "unshare",
                "--mount",
                "sh",
                "-c",
                OVERLAY,
                "sh",
                lower,
                directory.upper().toString(),
                directory.overlayWork().toString(),
                directory.rootfs().toString(),
                runtime.toString(),
                "--root",
                state.toString(),
                "run",
                "--bundle",
                directory.bundle().toString()));
        if (canKeepContainers()) {
            command.add("--keep");
        }
        command.add(directory.id());
        return command;
    }

    /** Without {@code --keep} (see {@code runc run --help}) the container is deleted at its exit, and with it the OOM count of cgroups v1. */
    private boolean canKeepContainers() {
        return new Program(runtime.toString(), Program.Bounds.ofSystem(HELP_LIMIT)).run(List.of("run", "--help"))
                        instanceof Program.Output help
                && help.text().contains("--keep ");
    }

    private ContainerSpec spec(TaskGroup group, TaskDirectory directory, RootFs image, Start start) throws IOException {
        List<Mount> all = emptyDirs(group, directory);
        all.addAll(mounts(group, start.directories(), start.pins()));
        return new ContainerSpec(
                group.getCommandList(),
                start.environment().apply(image.environment()),
                group.getWorkingDir().isEmpty() ? start.directories().get(0).toString() : group.getWorkingDir(),
                start.account().uid(),
                start.account().gid(),
                all,
                devices(start.devices()),
                group.getNetwork() == NetworkMode.NETWORK_MODE_NONE,
                group.getNetwork() == NetworkMode.NETWORK_MODE_RDMA,
                start.controlGroup());
    }

    private static List<Mount> emptyDirs(TaskGroup group, TaskDirectory directory) throws IOException {
        List<Mount> all = new ArrayList<>();
        for (String target : group.getEmptyDirsList()) {
            Path source = Files.createDirectories(directory.emptyDirs().resolve(Integer.toString(all.size())));
            Files.setPosixFilePermissions(directory.emptyDirs(), PosixFilePermissions.fromString("rwx------"));
            Files.setPosixFilePermissions(source, PosixFilePermissions.fromString("rwxrwxrwx"));
            all.add(Mount.newBuilder()
                    .setSource(source.toString())
                    .setTarget(target)
                    .build());
        }
        return all;
    }

    private List<Mount> mounts(TaskGroup group, List<Path> directories, Optional<PinnedSources> pins)
            throws IOException {
        List<Mount> all = new ArrayList<>();
        for (Path directory : directories) {
            Path source = pins.isPresent() ? pins.get().pinTaskDirectory(directory) : directory;
            all.add(Mount.newBuilder()
                    .setSource(source.toString())
                    .setTarget(directory.toString())
                    .build());
        }
        if (group.getNetwork() != NetworkMode.NETWORK_MODE_NONE) {
            for (String file : List.of("/etc/resolv.conf", "/etc/hosts")) {
                if (Files.exists(Path.of(file))) {
                    all.add(Mount.newBuilder().setSource(file).setReadOnly(true).build());
                }
            }
        }
        for (Mount mount : group.getMountsList()) {
            Path real = allowed(mount.getSource());
            Path source = pins.isPresent() ? pins.get().pin("mounts.source", real) : real;
            all.add(mount.toBuilder()
                    .setTarget(mount.getTarget().isEmpty() ? mount.getSource() : mount.getTarget())
                    .setSource(source.toString())
                    .build());
        }
        return all;
    }

    private Path allowed(String source) throws IOException {
        Path path = Path.of(source);
        if (!Files.exists(path)) {
            throw new ImageException(Names.message("mounts.source", source, "a directory or file on this node"));
        }
        Path real = path.toRealPath();
        if (mounts.hold(real)) {
            return real;
        }
        throw new ImageException(
                Names.message("mounts.source", source, "below one of drivers.mounts of this node's agent: " + mounts));
    }

    private static NavigableMap<String, DeviceNode> devices(GrantedDevices granted) {
        NavigableMap<String, DeviceNode> nodes = new TreeMap<>();
        granted.files().forEach(file -> DeviceNode.of(Path.of(file)).ifPresent(node -> nodes.put(file, node)));
        return nodes;
    }

    /** Deletes the container of an ended task. */
    public void forget(String allocationId) throws IOException {
        if (Files.exists(state.resolve(allocationId))) {
            new Program(runtime.toString(), Program.Bounds.ofSystem(DELETE_LIMIT))
                    .execute(List.of("--root", state.toString(), "delete", "--force", allocationId));
        }
    }

    /** Digests of the images that the tasks in these directories run from. */
    public static Set<String> used(Path tasksDir) {
        Set<String> digests = new HashSet<>();
        try {
            for (TaskDirectory directory : TaskDirectory.all(tasksDir)) {
                if (Files.exists(directory.image())) {
                    digests.add(Files.readString(directory.image(), StandardCharsets.US_ASCII)
                            .strip());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return digests;
    }

    /** The first that is installed; empty = none is. */
    public static Optional<Path> find(List<String> names) {
        return names.stream().flatMap(name -> Tools.path(name).stream()).findFirst();
    }
}
