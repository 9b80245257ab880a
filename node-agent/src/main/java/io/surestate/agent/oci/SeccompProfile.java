package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.stream.Stream;

/**
 * The system calls that containers may not make: those that change the whole machine, make namespaces, or open large parts
 * of the kernel that no AI or HPC program needs. NUMA placement, {@code ptrace} and {@code process_vm_readv}, which MPI uses,
 * and {@code perf_event_open} stay allowed.
 */
public final class SeccompProfile {
    private static final ObjectMapper JSON = new ObjectMapper();
    static final int EPERM = 1;
    static final int ENOSYS = 38;
    static final int AF_VSOCK = 40;

    private static final String DENIED = """
            acct add_key bpf clock_settime clock_settime64 create_module delete_module fanotify_init finit_module fsconfig
            fsmount fsopen fspick get_kernel_syms init_module io_uring_enter io_uring_register io_uring_setup ioperm iopl
            kexec_file_load kexec_load keyctl lookup_dcookie mount mount_setattr move_mount nfsservctl open_by_handle_at
            open_tree pivot_root query_module quotactl quotactl_fd reboot request_key setdomainname sethostname setns
            settimeofday stime swapoff swapon sysfs syslog umount umount2 unshare uselib userfaultfd ustat vhangup vm86
            vm86old _sysctl""";

    /** Without CAP_SYS_ADMIN, every other namespace needs this one first. */
    static final int CLONE_NEWUSER = 0x1000_0000;

    private SeccompProfile() {}

    /** As {@code linux.seccomp} of an OCI runtime configuration. */
    public static ObjectNode standard() {
        ObjectNode profile = JSON.createObjectNode().put("defaultAction", "SCMP_ACT_ALLOW");
        if (System.getProperty("os.arch").equals("amd64")) {
            // Calls of an architecture that is not listed end the process.
            profile.putArray("architectures")
                    .add("SCMP_ARCH_X86_64")
                    .add("SCMP_ARCH_X86")
                    .add("SCMP_ARCH_X32");
        }
        ArrayNode rules = profile.putArray("syscalls");
        var unused = deny(rules, DENIED, EPERM);
        // A filter cannot read its flags; with this error the C library falls back to clone.
        unused = deny(rules, "clone3", ENOSYS);
        firstArgument(deny(rules, "clone", EPERM), CLONE_NEWUSER, CLONE_NEWUSER);
        firstArgument(deny(rules, "socket", EPERM), 0xFFFF_FFFFL, AF_VSOCK);
        return profile;
    }

    private static ObjectNode deny(ArrayNode rules, String calls, int error) {
        ObjectNode rule = rules.addObject().put("action", "SCMP_ACT_ERRNO").put("errnoRet", error);
        Stream.of(calls.split("\\s+")).forEach(rule.putArray("names")::add);
        return rule;
    }

    private static void firstArgument(ObjectNode rule, long mask, long value) {
        rule.putArray("args")
                .addObject()
                .put("index", 0)
                .put("op", "SCMP_CMP_MASKED_EQ")
                .put("value", mask)
                .put("valueTwo", value);
    }
}
