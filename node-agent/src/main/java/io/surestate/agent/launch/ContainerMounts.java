package io.surestate.agent.launch;

import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.ImageException;
import io.surestate.api.Names;
import io.surestate.api.v1.InitContainer;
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
import java.util.stream.Stream;

/** The bind mounts of a task's containers, with the sources as the runtime must be given them. Not thread-safe. */
final class ContainerMounts {
    private final AllowedDirectories allowed;
    private final TaskGroup group;
    private final PinnedSources pins;

    /** Those of every container. */
    private final List<Mount> common = new ArrayList<>();

    /** On the node, by the path in the main container. */
    private final Map<String, Path> emptyDirs = new LinkedHashMap<>();

    /** Creates the task's empty directories. */
    ContainerMounts(AllowedDirectories allowed, TaskDirectory directory, TaskGroup group, ContainerBundle.Start start)
            throws IOException {
        this.allowed = allowed;
        this.group = group;
        this.pins = start.pins();
        for (String target : group.getEmptyDirsList().stream().distinct().toList()) {
            Path source = Files.createDirectories(directory.emptyDirs().resolve(Integer.toString(emptyDirs.size())));
            Files.setPosixFilePermissions(directory.emptyDirs(), PosixFilePermissions.fromString("rwx------"));
            Files.setPosixFilePermissions(source, PosixFilePermissions.fromString("rwxrwxrwx"));
            emptyDirs.put(target, source);
        }
        for (Path own : start.directories()) {
            common.add(mount(pins.pinTaskDirectory(own), own.toString(), false));
        }
        for (Path volume : start.launch().readOnlyVolumes()) {
            common.add(mount(pins.pinTaskDirectory(volume), volume.toString(), true));
        }
        if (group.getNetwork() != NetworkMode.NETWORK_MODE_NONE) {
            Stream.of("/etc/resolv.conf", "/etc/hosts")
                    .filter(file -> Files.exists(Path.of(file)))
                    .forEach(file -> common.add(mount(Path.of(file), file, true)));
        }
    }

    /** Of the main container. */
    List<Mount> ofTask() throws IOException {
        List<Mount> all = new ArrayList<>();
        emptyDirs.forEach((target, source) -> all.add(mount(source, target, false)));
        all.addAll(common);
        for (Mount mount : group.getMountsList()) {
            all.add(mount(onNode(mount.getSource()), target(mount), mount.getReadOnly()));
        }
        return all;
    }

    List<Mount> of(InitContainer init) throws IOException {
        List<Mount> all = new ArrayList<>(common);
        for (Mount mount : init.getMountsList()) {
            Path shared = emptyDirs.get(mount.getSource());
            all.add(mount(shared == null ? onNode(mount.getSource()) : shared, target(mount), mount.getReadOnly()));
        }
        return all;
    }

    private static String target(Mount mount) {
        return mount.getTarget().isEmpty() ? mount.getSource() : mount.getTarget();
    }

    static Mount mount(Path source, String target, boolean readOnly) {
        return Mount.newBuilder()
                .setSource(source.toString())
                .setTarget(target)
                .setReadOnly(readOnly)
                .build();
    }

    private Path onNode(String source) throws IOException {
        Path path = Path.of(source);
        if (!pins.files().exists(path)) {
            throw new ImageException(Names.message("mounts.source", source, "a directory or file on this node"));
        }
        Path real = pins.files().realPath(path);
        if (!allowed.hold(real, pins.files())) {
            throw new ImageException(Names.message(
                    "mounts.source", source, "below one of drivers.mounts of this node's agent: " + allowed));
        }
        return pins.pin("mounts.source", real);
    }
}
