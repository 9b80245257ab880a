package io.surestate.agent.cgroup;

import io.surestate.agent.proc.ProcessStat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The agent process that owns a node cgroup, recorded in the name of an empty child cgroup. Immutable.
 *
 * @param space its PID namespace; processes of another cannot be looked up
 * @param startTicks guards against PID reuse
 */
record CgroupOwner(String space, long pid, long startTicks) {
    private static final String PREFIX = ".agent-";

    /** This process; empty where {@code /proc} does not tell. */
    static Optional<CgroupOwner> own(Path proc) {
        return find(proc, ProcessHandle.current().pid());
    }

    private static Optional<CgroupOwner> find(Path proc, long pid) {
        try {
            String space = Files.readSymbolicLink(proc.resolve("self/ns/pid"))
                    .toString()
                    .replaceAll("\\D", "");
            return ProcessStat.ofDaemon(proc, pid).map(stat -> new CgroupOwner(space, pid, stat.startTicks()));
        } catch (IOException pendingUpdate) {
            return Optional.empty();
        }
    }

    /** Whether a cgroup of that name is an owner marker rather than an allocation. */
    static boolean isNamed(String group) {
        return group.startsWith(PREFIX);
    }

    String group() {
        return PREFIX + space + "-" + pid + "-" + startTicks;
    }

    /** Whether the process named by a marker is known to have exited. */
    static boolean isGone(Path proc, String group) {
        String[] parts = group.substring(PREFIX.length()).split("-", -1);
        Optional<CgroupOwner> own = own(proc);
        return own.isPresent()
                && parts.length == 3
                && parts[0].equals(own.get().space())
                && find(proc, Long.parseLong(parts[1]))
                        .filter(user -> user.group().equals(group))
                        .isEmpty();
    }
}
