package io.surestate.agent.launch;

import io.surestate.agent.discovery.SysfsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes the agent's process as Ascend's driver sees it.
 *
 * @param onHost is false outside the host's mount namespace, as in a pod
 * @param capabilities is the mask of its effective capabilities
 */
record AgentPrivileges(boolean onHost, long capabilities) {
    private static final Pattern EFFECTIVE = Pattern.compile("(?m)^CapEff:\\s*(\\p{XDigit}{1,16})$");
    private static final long SYS_ADMIN = 1L << 21;
    private static final long UP_TO_AUDIT_READ = (1L << 38) - 1;

    /** This is PROC_PID_INIT_INO of Linux. Only in that namespace is process 2 a kernel thread, whose mounts the driver takes for the host's. */
    private static final String FIRST_PID_NAMESPACE = "pid:[4026531836]";

    static AgentPrivileges ofThisProcess() {
        Matcher mask = EFFECTIVE.matcher(SysfsFiles.text(Path.of("/proc/self/status")));
        return new AgentPrivileges(isOnHost(), mask.find() ? Long.parseUnsignedLong(mask.group(1), 16) : 0);
    }

    private static boolean isOnHost() {
        try {
            return link("self/ns/pid").equals(FIRST_PID_NAMESPACE)
                    && link("self/ns/mnt").equals(link("2/ns/mnt"));
        } catch (IOException notPermitted) {
            // Where process 2 cannot be inspected, the PID namespace is the only evidence.
            return true;
        }
    }

    private static String link(String name) throws IOException {
        return Files.readSymbolicLink(Path.of("/proc", name)).toString();
    }

    boolean canMount() {
        return (capabilities & SYS_ADMIN) != 0;
    }

    boolean isAdministrator() {
        return (capabilities & UP_TO_AUDIT_READ) == UP_TO_AUDIT_READ;
    }
}
