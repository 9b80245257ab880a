package io.surestate.agent.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.cgroup.CgroupLimits;
import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.cgroup.KernelGroups;
import io.surestate.agent.host.Scripts;
import io.surestate.agent.net.ProcUptime;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.supervision.RealProcesses;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ProcessWatchdogTest {
    /** Of an agent that does not live, so that the watchdog leaves when its work is done. */
    private static final ProcessId NOBODY = new ProcessId(1L << 22, 1);

    @TempDir
    Path root;

    @Test
    void killsWhatLeftSessionAndTokenButNotTheControlGroup() throws IOException {
        String nodeId = UUID.randomUUID().toString();
        ControlGroups groups = KernelGroups.orSkip(nodeId);
        ControlGroup group = groups.of("a-1");
        group.create(new CgroupLimits(new TreeSet<>(), new TreeSet<>(), 0, 0, 20, List.of()));
        Path directory = Files.createDirectories(root.resolve("tasks/a-1"));
        Files.writeString(
                directory.resolve("cgroup"),
                group.procsFiles().stream().map(procsFile -> procsFile + "\n").collect(Collectors.joining()));
        String enter = group.procsFiles().stream()
                .map(procsFile -> "echo 0 >" + procsFile + "; ")
                .collect(Collectors.joining());
        Process runaway = new ProcessBuilder("sh", "-c", enter + "exec env -i setsid sleep 1000").start();
        RealProcesses.await("the runaway", () -> processes(group) == 1);

        ProcessWatchdog watchdog = new ProcessWatchdog(
                new ProcessWatchdog.Settings(
                        root.resolve("keeper"), root.resolve("tasks"), nodeId, "boot", NOBODY, true),
                RealProcesses.TABLE);
        watchdog.update(1, List.of(new GuardedTask("a-1", 7)));
        watchdog.alive(0);

        RealProcesses.await("its end", () -> !runaway.isAlive());
        assertThat(directory.resolve("fenced")).exists();
        RealProcesses.await("an empty group", () -> processes(group) == 0);
        assertThat(group.remove()).isTrue();
    }

    /** At a boot systemd starts the watchdog first, and restarts the agent whenever the watchdog exits. */
    @Test
    void theFirstAgentOfABootKeepsTheWatchdogThatSystemdStarted() throws IOException {
        Path keeper = root.resolve("keeper");
        Path script = Scripts.install(ProcessWatchdog.class, "keeper.pl", keeper);
        Process unit = new ProcessBuilder("perl", script.toString(), keeper.toString(), "stay").start();
        try {
            RealProcesses.await("its first beat", () -> Files.exists(keeper.resolve("beat")));

            ProcessWatchdog watchdog = new ProcessWatchdog(
                    new ProcessWatchdog.Settings(keeper, root.resolve("tasks"), "node", "boot", NOBODY, false),
                    RealProcesses.TABLE);

            RealProcesses.await("a beat or its end", () -> watchdog.alive(upMillis()) || !unit.isAlive());
            assertThat(unit.isAlive()).isTrue();
        } finally {
            unit.destroyForcibly();
        }
    }

    @Test
    void aTaskThatFillsTheDiskNeitherEndsTheLeaseOfOthersNorOutlivesIt() throws IOException, InterruptedException {
        Path disk = Files.createDirectories(root.resolve("disk"));
        Assumptions.assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=128k", "none", disk.toString()), "cannot mount here");
        try {
            String nodeId = UUID.randomUUID().toString();
            ProcessWatchdog watchdog = new ProcessWatchdog(
                    new ProcessWatchdog.Settings(
                            disk.resolve("keeper"), disk.resolve("tasks"), nodeId, "boot", NOBODY, true),
                    RealProcesses.TABLE);
            ProcessBuilder builder = new ProcessBuilder("cat");
            builder.environment().put("SURESTATE_TOKEN", "a-1/7/" + nodeId);
            Process task = builder.start();
            long first = upMillis() + 3_000;
            watchdog.update(first, List.of(new GuardedTask("a-1", 7)));
            RealProcesses.await("a keeper", () -> watchdog.alive(upMillis()));

            fill(disk.resolve("big"));
            assertThat(watchdog.update(first + 3_600_000, List.of(new GuardedTask("a-1", 7))))
                    .isTrue();
            assertThat(watchdog.update(first + 3_600_000, many())).isFalse();
            RealProcesses.await("a look after the first deadline", () -> beatMillis(disk) > first + 500);
            assertThat(task.isAlive()).isTrue();
            assertThat(watchdog.alive(upMillis())).isTrue();
            ProcessWatchdog next = new ProcessWatchdog(
                    new ProcessWatchdog.Settings(
                            disk.resolve("keeper"), disk.resolve("tasks"), nodeId, "boot", NOBODY, true),
                    RealProcesses.TABLE);
            assertThat(next.lastDeadlineMillis()).isEqualTo(first + 3_600_000);

            assertThat(watchdog.update(1, List.of(new GuardedTask("a-1", 7)))).isTrue();
            RealProcesses.await("its end", () -> !task.isAlive());
        } finally {
            run("umount", "--lazy", disk.toString());
        }
    }

    /** The servers give a task's resources away after the lease, whatever its node's disk does. */
    @Test
    void aTaskDoesNotOutliveItsLeaseWhileTheDiskHangs() throws IOException, InterruptedException {
        String disk = Files.createDirectories(root.resolve("disk")).toString();
        String mount = "mkfs.ext4 -q \"$0.img\" 16M && mount -o loop \"$0.img\" \"$0\"";
        Assumptions.assumeTrue(run("sh", "-c", mount, disk), "cannot mount here");
        String nodeId = UUID.randomUUID().toString();
        ProcessBuilder builder = new ProcessBuilder("cat");
        builder.environment().put("SURESTATE_TOKEN", "a-1/7/" + nodeId);
        Process task = builder.start();
        try {
            Path directory = Files.createDirectories(Path.of(disk, "tasks/a-1"));
            Path keeper = Files.createDirectories(Path.of(disk, "keeper"));
            // On another disk, so that the test can end the lease.
            Files.createSymbolicLink(keeper.resolve("deadline"), root.resolve("deadline"));
            Files.writeString(keeper.resolve("boot"), "boot\n");
            ProcessWatchdog watchdog = new ProcessWatchdog(
                    new ProcessWatchdog.Settings(keeper, directory.getParent(), nodeId, "boot", NOBODY, true),
                    RealProcesses.TABLE);
            List<GuardedTask> guarded = List.of(new GuardedTask("a-1", 7));
            watchdog.update(1, guarded);
            watchdog.update(upMillis() + 3_600_000, guarded);
            RealProcesses.await("a keeper", () -> watchdog.alive(upMillis()));

            assertThat(run("fsfreeze", "--freeze", disk)).isTrue();
            assertThat(task.isAlive()).isTrue();
            watchdog.update(1, guarded);

            RealProcesses.await("its end", () -> !task.isAlive());
            run("fsfreeze", "--unfreeze", disk);
            RealProcesses.await("the mark", () -> Files.exists(directory.resolve("fenced")));
        } finally {
            run("fsfreeze", "--unfreeze", disk);
            run("umount", "--lazy", disk);
            task.destroyForcibly();
        }
    }

    /** More than fits in what a file has of the disk already. */
    private static List<GuardedTask> many() {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> new GuardedTask("a-" + i, 7))
                .toList();
    }

    private static void fill(Path file) {
        try (OutputStream out = Files.newOutputStream(file)) {
            while (true) {
                out.write(new byte[1]);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
    }

    private static long beatMillis(Path disk) {
        try {
            return Long.parseLong(Files.readString(disk.resolve("keeper/beat")).strip());
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static long upMillis() {
        return new ProcUptime(Path.of("/proc")).nowMillis();
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command).start().waitFor() == 0;
    }

    private static int processes(ControlGroup group) {
        try {
            return group.processes().size();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
