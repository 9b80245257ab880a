package io.surestate.agent.cgroup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** The control groups of one node's allocations: {@code PARENT/NODE_ID/ALLOCATION} in each hierarchy that the kernel offers. Thread-safe. */
public final class ControlGroups implements AutoCloseable {
    static final List<String> CONTROLLERS = List.of("cpu", "cpuset", "devices", "memory", "pids");
    private static final List<String> NEEDED = List.of("cpuset", "memory", "pids");
    private static final int MOUNT_POINT_FIELD = 4;
    private static final String CAPABILITIES = "CapEff:";
    private static final long CAP_NET_ADMIN = 1L << 12;
    private static final long CAP_SYS_ADMIN = 1L << 21;
    private static final long CAP_BPF = 1L << 39;

    private final boolean unified;
    private final boolean limitsCpu;
    private final boolean guardsDevices;
    private final NodeCgroup nodeCgroup;
    private final String cgroupPath;
    private final Optional<Path> v2Mount;

    private ControlGroups(
            boolean unified,
            boolean limitsCpu,
            boolean guardsDevices,
            NodeCgroup nodeCgroup,
            String cgroupPath,
            Optional<Path> v2Mount) {
        this.limitsCpu = limitsCpu;
        this.guardsDevices = guardsDevices;
        this.v2Mount = v2Mount;
        this.unified = unified;
        this.nodeCgroup = nodeCgroup;
        this.cgroupPath = cgroupPath;
    }

    /**
     * Finds the cgroup hierarchies and creates the node's cgroup in each.
     *
     * @param proc {@code /proc}
     * @param parent relative to the mount points
     * @throws IOException saying why there can be none: no hierarchy with the controllers, or no right to it
     */
    public static ControlGroups open(Path proc, String parent, String nodeId) throws IOException {
        List<String> mounts = Files.readAllLines(proc.resolve("self/mountinfo"), StandardCharsets.UTF_8);
        Optional<Path> unified = unified(mounts);
        NavigableMap<String, Path> used =
                unified.isPresent() ? new TreeMap<>(Map.of("", unified.get())) : hierarchies(mounts);
        if (unified.isEmpty() && !used.keySet().containsAll(NEEDED)) {
            throw new IOException("control groups: " + (used.isEmpty() ? "none" : String.join(", ", used.keySet()))
                    + " (expected: " + String.join(", ", NEEDED) + ")");
        }
        List<Path> all = mounts.stream()
                .filter(mount -> type(mount).startsWith("cgroup"))
                .map(mount -> Path.of(mountPoint(mount)))
                .toList();
        String cgroupPath = parent + "/" + nodeId;
        NodeCgroup nodeCgroup =
                new NodeCgroup(proc, new NodeCgroup.Mounts(unified.isPresent(), used, all), Path.of(cgroupPath));
        nodeCgroup.make();
        Optional<Path> v2Mount = unified.or(() -> mounts.stream()
                .filter(mount -> type(mount).equals("cgroup2"))
                .map(mount -> Path.of(mountPoint(mount)))
                .findFirst());
        return new ControlGroups(
                unified.isPresent(),
                unified.isPresent()
                        ? NodeCgroup.words(unified.get(), "cgroup.controllers").contains("cpu")
                        : used.containsKey("cpu"),
                unified.isPresent() ? mayFilterDevices(proc) : used.containsKey("devices"),
                nodeCgroup,
                cgroupPath,
                v2Mount);
    }

    /** The filter of cgroup v2 is a BPF program; see capabilities(7). */
    private static boolean mayFilterDevices(Path proc) throws IOException {
        long held = Files.readAllLines(proc.resolve("self/status"), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith(CAPABILITIES))
                .mapToLong(line -> Long.parseUnsignedLong(
                        line.substring(CAPABILITIES.length()).strip(), 16))
                .findFirst()
                .orElse(0);
        return (held & CAP_SYS_ADMIN) != 0 || ((held & CAP_BPF) != 0 && (held & CAP_NET_ADMIN) != 0);
    }

    /** Returns what these groups lack to enforce every limit of a task, or an empty text. */
    String missing(boolean nodeHasDevices) {
        if (!limitsCpu) {
            return "the cgroup controller cpu";
        }
        if (nodeHasDevices && !guardsDevices) {
            return unified ? "CAP_BPF and CAP_NET_ADMIN, to deny devices" : "the cgroup controller devices";
        }
        return "";
    }

    /** Whether a task can be denied device files. */
    public boolean guardsDevices() {
        return guardsDevices;
    }

    /** {@code v1} or {@code v2}. */
    public String version() {
        return unified ? "v2" : "v1";
    }

    /** The group of one allocation, whose id is plain enough to be a directory's name. */
    public ControlGroup of(String allocationId) {
        return unified ? new GroupV2(nodeCgroup, allocationId) : new GroupV1(nodeCgroup, allocationId);
    }

    /** Where an allocation's group is, relative to the hierarchies. */
    public String cgroupPath(String allocationId) {
        return cgroupPath + "/" + allocationId;
    }

    /** Whether the groups are those of cgroup v2. */
    public boolean isUnified() {
        return unified;
    }

    /** An allocation's directory under cgroup v2. On a hybrid system it is not made with the group, but is removed with it. */
    public Optional<Path> v2Directory(String allocationId) {
        return v2Mount.map(mount -> mount.resolve(cgroupPath(allocationId)));
    }

    /** How far below the root the groups of allocations are. */
    public int depth() {
        return Path.of(cgroupPath).getNameCount() + 1;
    }

    /** Allocations that have a group, or a part of one. */
    public Set<String> present() throws IOException {
        Set<String> found = new HashSet<>();
        for (Path directory : nodeCgroup.cgroupPaths()) {
            for (Path child : GroupDirectory.children(directory)) {
                found.add(child.getFileName().toString());
            }
        }
        found.removeIf(CgroupOwner::isNamed);
        return found;
    }

    /** Removes what agents that were killed have left on this machine, unless something runs in it. */
    public void sweep() throws IOException {
        nodeCgroup.sweep();
    }

    /** Removes the node's cgroups if they are empty. */
    @Override
    public void close() {
        nodeCgroup.leave();
    }

    /** The cgroup v2 mount, if it has the controllers; on a hybrid system it does not. */
    private static Optional<Path> unified(List<String> mounts) throws IOException {
        for (String mount : mounts) {
            if (type(mount).equals("cgroup2")) {
                Path directory = Path.of(mountPoint(mount));
                if (NodeCgroup.words(directory, "cgroup.controllers").containsAll(NEEDED)) {
                    return Optional.of(directory);
                }
            }
        }
        return Optional.empty();
    }

    private static NavigableMap<String, Path> hierarchies(List<String> mounts) {
        NavigableMap<String, Path> found = new TreeMap<>();
        for (String mount : mounts) {
            if (type(mount).equals("cgroup")) {
                String options = mount.substring(mount.lastIndexOf(' ') + 1);
                for (String option : options.split(",", -1)) {
                    if (CONTROLLERS.contains(option)) {
                        found.putIfAbsent(option, Path.of(mountPoint(mount)));
                    }
                }
            }
        }
        return found;
    }

    /** A line of {@code mountinfo} has a varying number of fields before the dash; see proc(5). */
    private static String type(String mount) {
        return mount.substring(mount.indexOf(" - ") + 3).split(" ", 2)[0];
    }

    private static String mountPoint(String mount) {
        return mount.split(" ", -1)[MOUNT_POINT_FIELD];
    }
}
