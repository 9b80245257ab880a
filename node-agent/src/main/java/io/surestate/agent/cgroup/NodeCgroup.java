package io.surestate.agent.cgroup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's parent cgroup in each hierarchy, {@code PARENT/NODE_ID}, with one child per allocation. Thread-safe.
 *
 * <p>An empty marker child names the owning agent, to distinguish a killed agent's leftovers from cgroups in use.
 */
final class NodeCgroup {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCgroup.class);

    private final Path proc;
    private final Mounts mounts;
    private final Path cgroupPath;
    private final Optional<CgroupOwner> user;

    /**
     * Where the kernel has its hierarchies.
     *
     * @param used by controller; under v2 the only one, without a name
     * @param all those too that only an OCI runtime uses
     */
    record Mounts(boolean unified, NavigableMap<String, Path> used, List<Path> all) {}

    /** @param cgroupPath relative to the mounts */
    NodeCgroup(Path proc, Mounts mounts, Path cgroupPath) {
        this.proc = proc;
        this.mounts = mounts;
        this.cgroupPath = cgroupPath;
        this.user = CgroupOwner.own(proc);
    }

    /** Makes what of it is not there. */
    void make() throws IOException {
        for (String controller : mounts.used().keySet()) {
            Path mount = mounts.used().get(controller);
            if (mounts.unified()) {
                makeUnified(mount);
            } else {
                makeFor(controller, mount);
            }
        }
        if (user.isPresent()) {
            Files.createDirectories(users(cgroupPath).resolve(user.get().group()));
        }
    }

    private void makeFor(String controller, Path mount) throws IOException {
        Path directory = mount;
        for (Path step : cgroupPath) {
            Path child = directory.resolve(step);
            Files.createDirectories(child);
            if (controller.equals("cpuset")) {
                balanceFromAbove(mount, child);
                for (String file : List.of("cpuset.cpus", "cpuset.mems")) {
                    if (GroupDirectory.get(child, file).isEmpty()) {
                        GroupDirectory.set(child, file, GroupDirectory.get(directory, file));
                    }
                }
            }
            directory = child;
        }
    }

    /**
     * Disables load balancing in the cpuset if an ancestor already balances; otherwise the kernel rebuilds its
     * scheduler domains for each task, in time that grows with the cpusets.
     */
    private static void balanceFromAbove(Path root, Path directory) throws IOException {
        if (Files.exists(root.resolve(GroupDirectory.BALANCED))) {
            boolean above = GroupDirectory.get(root, GroupDirectory.BALANCED).equals("1");
            GroupDirectory.set(directory, GroupDirectory.BALANCED, above ? "0" : "1");
        }
    }

    private void makeUnified(Path mount) throws IOException {
        Path directory = mount;
        for (Path step : cgroupPath) {
            delegate(directory);
            directory = directory.resolve(step);
            Files.createDirectories(directory);
        }
        delegate(directory);
    }

    /** Enables the controllers for child cgroups. */
    private static void delegate(Path directory) throws IOException {
        Set<String> there = words(directory, "cgroup.subtree_control");
        for (String controller : ControlGroups.CONTROLLERS) {
            if (words(directory, "cgroup.controllers").contains(controller) && !there.contains(controller)) {
                GroupDirectory.set(directory, "cgroup.subtree_control", "+" + controller);
            }
        }
    }

    static Set<String> words(Path directory, String file) throws IOException {
        return Set.copyOf(Arrays.asList(GroupDirectory.get(directory, file).split("\\s+")));
    }

    /** Creates a child cgroup. */
    interface Making {
        void run() throws IOException;
    }

    /**
     * Creates a child cgroup. A cleanup may have removed the empty node cgroup, so on failure this recreates it and
     * retries once.
     *
     * @param undo removes what was made
     */
    void hold(Making group, Runnable undo) throws IOException {
        try {
            group.run();
        } catch (IOException first) {
            undo.run();
            make();
            try {
                group.run();
            } catch (IOException e) {
                undo.run();
                throw e;
            }
        }
    }

    /** By controller, the directories of one allocation. */
    NavigableMap<String, Path> directories(String allocationId) {
        NavigableMap<String, Path> directories = new TreeMap<>();
        mounts.used()
                .forEach((controller, mount) ->
                        directories.put(controller, mount.resolve(cgroupPath).resolve(allocationId)));
        return directories;
    }

    /** In all hierarchies. */
    List<Path> cgroupPaths() {
        return cgroupPaths(cgroupPath);
    }

    private List<Path> cgroupPaths(Path nodeCgroup) {
        return mounts.all().stream().map(mount -> mount.resolve(nodeCgroup)).toList();
    }

    /** The directory of the owner markers. */
    private Path users(Path nodeCgroup) {
        return mounts.used().firstEntry().getValue().resolve(nodeCgroup);
    }

    /** Removes this owner's marker, and the node cgroup if it is then empty. */
    void leave() {
        user.ifPresent(own -> GroupDirectory.remove(users(cgroupPath).resolve(own.group())));
        for (Path nodeCgroup : cgroupPaths()) {
            try {
                Files.deleteIfExists(nodeCgroup);
            } catch (IOException stillUsed) {
                LOG.debug("Node cgroup not removed: {}", nodeCgroup);
            }
        }
    }

    /**
     * Removes the empty cgroups left by killed agents of any node. Skips node cgroups whose owner is unknown or cannot
     * be looked up.
     */
    void sweep() throws IOException {
        for (Path nodeCgroup : GroupDirectory.children(users(cgroupPath).resolveSibling(""))) {
            List<Path> users = users(nodeCgroup, false);
            List<Path> gone = users(nodeCgroup, true);
            if (gone.size() < users.size()) {
                gone.forEach(GroupDirectory::remove);
            } else if (!gone.isEmpty() && isCleared(cgroupPath.resolveSibling(nodeCgroup.getFileName()))) {
                cgroupPaths(cgroupPath.resolveSibling(nodeCgroup.getFileName())).forEach(GroupDirectory::remove);
                LOG.info("Removed the cgroups of a killed agent: node_id={}", nodeCgroup.getFileName());
            }
        }
    }

    private List<Path> users(Path nodeCgroup, boolean goneOnly) throws IOException {
        return GroupDirectory.children(nodeCgroup).stream()
                .filter(group -> CgroupOwner.isNamed(group.getFileName().toString()))
                .filter(group -> !goneOnly
                        || CgroupOwner.isGone(proc, group.getFileName().toString()))
                .toList();
    }

    /** Removes a node's allocation cgroups; false if one still has processes. */
    private boolean isCleared(Path nodeCgroup) throws IOException {
        boolean cleared = true;
        for (Path directory : cgroupPaths(nodeCgroup)) {
            for (Path group : GroupDirectory.children(directory)) {
                cleared &= CgroupOwner.isNamed(group.getFileName().toString()) || GroupDirectory.remove(group);
            }
        }
        return cleared;
    }
}
