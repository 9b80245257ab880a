package io.surestate.bench.harness;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * CPU time used so far for a cluster, in milliseconds.
 *
 * @param servers the server processes
 * @param agents the agent processes themselves
 * @param load this process
 * @param all of these and of everything that they started
 * @param kernel threads of the kernel, for this cluster and whatever else the machine does
 */
public record CpuTimes(long servers, long agents, long load, long all, long kernel) {
    private static final int PARENT_FIELD = 1;
    private static final int UTIME_FIELD = 11;
    private static final int TICK_MILLIS = 10;
    /** Parent of all threads of the kernel. */
    private static final String KTHREADD = "2";

    /** As {@code /proc} and the group show them now; servers and agents are children of this process. */
    public static CpuTimes now(CpuGroup group) throws IOException {
        long servers = 0;
        long agents = 0;
        for (ProcessHandle child : ProcessHandle.current().children().toList()) {
            String command = text(Path.of("/proc", Long.toString(child.pid()), "cmdline"));
            if (command.contains("io.surestate.server.ServerMain")) {
                servers += own(child.pid());
            } else if (command.contains("io.surestate.agent.AgentMain")) {
                agents += own(child.pid());
            }
        }
        return new CpuTimes(servers, agents, own(ProcessHandle.current().pid()), group.millis(), kernelThreads());
    }

    /** Of the threads of all child processes whose name, as the kernel shortens it, is this. */
    public static long ofThreads(String name) throws IOException {
        long millis = 0;
        for (ProcessHandle child : ProcessHandle.current().children().toList()) {
            try (var threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(child.pid()), "task"))) {
                for (Path thread : threads) {
                    millis += text(thread.resolve("comm")).strip().equals(name) ? used(stat(thread)) : 0;
                }
            }
        }
        return millis;
    }

    /** As the kernel shortens them. */
    public static Set<String> threadNames(ProcessHandle process) throws IOException {
        Set<String> names = new TreeSet<>();
        try (var threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(process.pid()), "task"))) {
            for (Path thread : threads) {
                names.add(text(thread.resolve("comm")).strip());
            }
        }
        return names;
    }

    public CpuTimes since(CpuTimes before) {
        return new CpuTimes(
                servers - before.servers,
                agents - before.agents,
                load - before.load,
                all - before.all,
                kernel - before.kernel);
    }

    /** Milliseconds of each part for one of {@code count}. */
    public String perEach(int count, String what) {
        return String.format(
                Locale.ROOT,
                "CPU per %s: servers %.2f ms, agents %.2f ms, what they started %.2f ms, load %.2f ms, together %.2f ms; kernel threads %.2f ms",
                what,
                each(servers, count),
                each(agents, count),
                each(all - servers - agents - load, count),
                each(load, count),
                each(all, count),
                each(kernel, count));
    }

    private static double each(long millis, int count) {
        return (double) millis / count;
    }

    private static long kernelThreads() throws IOException {
        long millis = 0;
        try (var processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (Path process : processes) {
                String[] fields = stat(process);
                millis += fields[PARENT_FIELD].equals(KTHREADD) ? used(fields) : 0;
            }
        }
        return millis;
    }

    private static long own(long pid) throws IOException {
        return used(stat(Path.of("/proc", Long.toString(pid))));
    }

    /** User and system time. */
    private static long used(String[] fields) {
        return (Long.parseLong(fields[UTIME_FIELD]) + Long.parseLong(fields[UTIME_FIELD + 1])) * TICK_MILLIS;
    }

    /** Returns the fields after the command name; zeros if the process has exited. */
    private static String[] stat(Path process) throws IOException {
        String stat = text(process.resolve("stat"));
        return (stat.isEmpty() ? "0 ".repeat(UTIME_FIELD + 2) : stat.substring(stat.lastIndexOf(')') + 2))
                .split(" ", -1);
    }

    private static String text(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException gone) {
            return "";
        }
    }
}
