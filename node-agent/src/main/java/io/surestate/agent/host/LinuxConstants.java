package io.surestate.agent.host;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Has the numbers of Linux that the agent's Perl programs need. Perl lacks most, and its module POSIX is slow to load. Pure. */
public final class LinuxConstants {
    /** These are the same on x86-64 and ARM64. */
    private static final String COMMON = """
            AT_EMPTY_PATH 0x1000
            AT_FDCWD -100
            AT_RECURSIVE 0x8000
            BPF_CGROUP_DEVICE 6
            BPF_F_ALLOW_MULTI 2
            BPF_PROG_ATTACH 8
            BPF_PROG_LOAD 5
            BPF_PROG_TYPE_CGROUP_DEVICE 15
            CAP_WAKE_ALARM 35
            CLONE_NEWCGROUP 0x2000000
            CLONE_NEWIPC 0x8000000
            CLONE_NEWNET 0x40000000
            CLONE_NEWNS 0x20000
            CLONE_NEWPID 0x20000000
            CLONE_NEWUSER 0x10000000
            LOCK_EX 2
            LOCK_NB 4
            LOCK_SH 1
            MNT_DETACH 2
            MOUNT_ATTR_IDMAP 0x100000
            MOVE_MOUNT_F_EMPTY_PATH 4
            MS_BIND 0x1000
            MS_NODEV 4
            MS_NOEXEC 8
            MS_NOSUID 2
            MS_PRIVATE 0x40000
            MS_RDONLY 1
            MS_REC 0x4000
            MS_REMOUNT 0x20
            MS_SLAVE 0x80000
            OPEN_TREE_CLONE 1
            O_CLOEXEC 02000000
            O_PATH 010000000
            PR_CAPBSET_DROP 24
            PR_SET_CHILD_SUBREAPER 36
            PR_SET_NO_NEW_PRIVS 38
            PR_SET_PDEATHSIG 1
            RLIMIT_AS 9
            RLIMIT_CORE 4
            RLIMIT_CPU 0
            RLIMIT_DATA 2
            RLIMIT_FSIZE 1
            RLIMIT_MEMLOCK 8
            RLIMIT_NOFILE 7
            RLIMIT_NPROC 6
            RLIMIT_RSS 5
            RLIMIT_STACK 3
            SECCOMP_FILTER_FLAG_SPEC_ALLOW 4
            SECCOMP_SET_MODE_FILTER 1
            SIGKILL 9
            SIG_SETMASK 2
            SIGXFSZ 25
            S_IFCHR 020000
            TIOCGPTN 0x80045430
            TIOCSPGRP 0x5410
            TIOCSPTLCK 0x40045431
            WNOHANG 1
            WUNTRACED 2
            """;

    /** Each system call has its number on x86-64, and then that on ARM64. */
    private static final String CALLS = """
            bpf 321 280
            mknodat 259 33
            mount 165 40
            mount_setattr 442 442
            move_mount 429 429
            open_tree 428 428
            pivot_root 155 41
            prctl 157 167
            rt_sigprocmask 14 135
            prlimit64 302 261
            seccomp 317 277
            setgroups 116 159
            setns 308 268
            setresgid 119 149
            setresuid 117 147
            setsid 112 157
            setxattr 188 5
            statfs 137 43
            umount2 166 39
            unshare 272 97
            """;

    private LinuxConstants() {}

    /** Returns the Perl module {@code Linux} for this machine. On other architectures it has no system calls. */
    public static String module() {
        Map<String, Object> constants = new HashMap<>(Map.of("ARCHITECTURE", System.getProperty("os.arch")));
        COMMON.lines().map(line -> line.split(" ", -1)).forEach(row -> constants.put(row[0], Long.decode(row[1])));
        int column = 1 + List.of("amd64", "aarch64").indexOf(System.getProperty("os.arch"));
        if (column > 0) {
            CALLS.lines()
                    .map(line -> line.split(" ", -1))
                    .forEach(row -> constants.put("SYS_" + row[0], Long.decode(row[column])));
        }
        return PerlConstants.module("Linux", constants);
    }
}
