package io.surestate.agent.progress;

import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessStat;
import io.surestate.agent.proc.ProcessTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A process of a task. Its methods read {@code /proc}; for a process that is gone or hangs they return nothing. */
record Member(ProcessId id, ProcessStat stat, ProcessTable table) {
    /** A word of the command line of ssctl, of Slurm's commands, or of the programs that run a batch job and its steps. */
    private static final Pattern OWN_WORD = Pattern.compile(
            "(?s)io\\.surestate\\.cli\\..*|.*/(bin/ssctl|ssctl-(client|srun)\\.pl|\\.surestate-batch/start-[0-9]+"
                    + "|slurm/(sacct|sacctmgr|salloc|sbatch|scancel|scontrol|sdiag|seff|sinfo|squeue|sreport|srun|sshare|sstat)"
                    + "|surestate-(batch|step|step-control|container|interactive|forward))");

    /** They report at an interval, whatever the job does. */
    private static final Pattern MONITOR =
            Pattern.compile("(nvidia|rocm|amd|npu)-smi|dcgmi|(vm|io|mp|pid|d)stat|sar|sadc|top|free|watch");

    private static final Pattern IDS =
            Pattern.compile("(?s)\\nUid:\\t(\\d+).*?\\nGid:\\t(\\d+).*?\\nGroups:\\t([0-9 ]*)");

    /** Returns those that still exist, in the same order. */
    static List<Member> of(ProcessTable table, List<ProcessId> processes) {
        return table.entries(processes.stream().map(ProcessId::pid).toList()).stream()
                .map(entry -> new Member(entry.id(), entry.stat(), table))
                .toList();
    }

    Path directory() {
        return table.directory(pid());
    }

    /** Returns its uid, gid and groups, in the form of {@link io.surestate.agent.host.Account#ids}; none if it is gone. */
    String ids() {
        return IDS.matcher(read("status"))
                .results()
                .findFirst()
                .map(found -> (found.group(1) + " " + found.group(2) + " " + found.group(3)).strip())
                .orElse("");
    }

    long parent() {
        return stat.parent();
    }

    long pid() {
        return id.pid();
    }

    /** Whether it is one of Surestate's programs. The {@code cat} that writes a task's output file leads a session. */
    boolean isSurestate() {
        String program = executable();
        int words = program.equals("java") ? Integer.MAX_VALUE : program.matches("perl.*|(ba|da)?sh|env|flock") ? 5 : 0;
        return (stat.name().equals("cat") && stat.session() == pid())
                || words("cmdline").stream().limit(words).anyMatch(OWN_WORD.asMatchPredicate());
    }

    boolean isMonitor() {
        return MONITOR.matcher(stat.name()).matches();
    }

    /** Returns the file name of its program, which for a script is the interpreter. */
    String executable() {
        String path = link("exe").replace(" (deleted)", "");
        return path.substring(path.lastIndexOf('/') + 1);
    }

    String link(String name) {
        try {
            return Files.readSymbolicLink(directory().resolve(name)).toString();
        } catch (IOException absent) {
            return "";
        }
    }

    /** Whether it has this descriptor, and cannot write to it. The link's permissions are the mode in which it was opened. */
    boolean onlyReads(int descriptor) {
        try {
            return !Files.getPosixFilePermissions(directory().resolve("fd/" + descriptor), LinkOption.NOFOLLOW_LINKS)
                    .contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException absent) {
            return false;
        }
    }

    Map<String, String> variables() {
        return table.environment(pid());
    }

    List<String> words(String file) {
        return List.of(read(file).split("\0", -1));
    }

    /** Returns its counters with those of the threads that have ended, and of the children that it has waited for. */
    Transfers transfers() {
        return Transfers.parse(read("io"));
    }

    /** Returns the counters of its living threads alone. */
    Transfers ownTransfers() {
        String[] threads = directory().resolve("task").toFile().list();
        Transfers sum = Transfers.NONE;
        for (String thread : threads == null ? new String[0] : threads) {
            sum = sum.plus(Transfers.parse(read("task/" + thread + "/io")));
        }
        return sum;
    }

    /**
     * Counters of bytes.
     *
     * @param read through calls, also from pipes and network file systems
     * @param storage moved to or from block devices, also for mapped files
     */
    record Transfers(long read, long written, long storage) {
        static final Transfers NONE = new Transfers(0, 0, 0);

        private static Transfers parse(String text) {
            return new Transfers(
                    number(text, "rchar"),
                    number(text, "wchar"),
                    number(text, "read_bytes") + number(text, "write_bytes"));
        }

        private Transfers plus(Transfers other) {
            return new Transfers(read + other.read, written + other.written, storage + other.storage);
        }

        Transfers since(Transfers earlier) {
            return new Transfers(
                    Math.max(0, read - earlier.read),
                    Math.max(0, written - earlier.written),
                    Math.max(0, storage - earlier.storage));
        }

        long total() {
            return read + written + storage;
        }
    }

    /** Returns the number in the line {@code KEY: NUMBER}, or 0. */
    private static long number(String text, String key) {
        return text.lines()
                .filter(line -> line.startsWith(key + ":"))
                .map(line -> line.substring(key.length() + 1).strip())
                .filter(value -> value.length() < 19)
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(0);
    }

    private String read(String file) {
        return table.reader().read(pid(), file).orElse("");
    }
}
