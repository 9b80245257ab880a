package io.surestate.agent.launch;

import io.surestate.agent.host.Tools;
import io.surestate.agent.oci.ContainerPrograms;
import io.surestate.agent.oci.ContainerSpec;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.agent.stage.ShellWords;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Executes a command inside a running task, with its control group, directory, environment, account and network, and
 * within its container where it has one. Everything is read from disk, so that it also works for tasks of an earlier
 * agent process. Thread-safe; may be slow.
 */
public final class TaskExec {
    private final DriverSettings settings;
    private final ProcessTable table;

    private final StepImages stepImages;

    public TaskExec(StepImages stepImages, ProcessTable table) {
        this.settings = stepImages.settings();
        this.stepImages = stepImages;
        this.table = table;
    }

    /**
     * Starts the command.
     *
     * @throws IllegalStateException if there is no such task, or it does not run
     * @throws IOException if it could not be started, such as for want of {@code script} of util-linux for a terminal
     */
    public Process enter(String allocationId, ExecStart start) throws IOException {
        TaskDirectory directory = directory(allocationId)
                .orElseThrow(() -> new IllegalStateException("allocation: " + allocationId + " is not on this node"));
        ProcessId leader = leader(directory)
                .filter(ignored -> !ends(directory))
                .orElseThrow(() -> new IllegalStateException(
                        "allocation: " + allocationId + " does not run (expected: a task that runs)"));
        List<String> command = new ArrayList<>(start.getCommandList());
        if (start.hasTerminal()) {
            String type = start.getTerminal().getType();
            command.addAll(0, List.of("env", "TERM=" + (type.isEmpty() ? "dumb" : type)));
        }
        List<String> inside;
        if (start.getPort() != 0) {
            inside = toPort(directory, leader, Integer.toString(start.getPort()));
        } else if (Files.exists(directory.image())) {
            inside = inContainer(directory, command, start.hasTerminal());
        } else if (start.hasContainer()) {
            Path description = stepImages.describe(
                    start(directory).task(), directory, start.getContainer().getImage(), () -> over(allocationId));
            command.add(0, description.toString());
            inside = launcher("enter-container", leader.pid(), command);
            if (start.getCommandList().indexOf(StepProtocol.CONTAINER_PROGRAM) == 0) {
                inside = ContainerStepSupport.inProfile(inside);
            }
        } else {
            inside = launcher("enter", leader.pid(), command);
        }
        ProcessBuilder builder = new ProcessBuilder(
                        start.hasTerminal() ? onTerminal(inside, start.getTerminal()) : inside)
                .directory(directory.path().toFile());
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", Tools.PATH);
        environment.put("SHELL", "/bin/sh");
        DesiredTask task = start(directory).task();
        // Its processes belong to the task from the first moment on.
        environment.put(ProcessTable.TOKEN, settings.token(task));
        if (!task.getPrincipal().isEmpty() && !settings.shares().checkpointDirAnswers()) {
            environment.put("SURESTATE_CHECKPOINT_DIR_HANGS", "1");
        }
        return builder.start();
    }

    /**
     * How a command ended that was started here. An OCI runtime has one exit code for all commands that it cannot start; those that are not there get the code
     * that they get in a task without an image.
     *
     * @param exitCode of the process
     */
    public int exitCode(String allocationId, ExecStart start, int exitCode) {
        Optional<TaskDirectory> directory = directory(allocationId).filter(task -> Files.exists(task.image()));
        if (exitCode == 0 || start.hasTerminal() || start.getPort() != 0 || directory.isEmpty()) {
            return exitCode;
        }
        try {
            Optional<ProcessId> leader = leader(directory.get());
            if (leader.isEmpty()) {
                return exitCode;
            }
            // The runtime sees the task's files where nobody else does.
            Path root = Path.of(
                    "/proc/" + leader.get().pid() + "/root" + directory.get().rootfs());
            int refusal = new ContainerPrograms(
                            directory.get().bundle(),
                            root,
                            settings.shares().helpers().asAgent())
                    .exitCodeOf(start.getCommand(0));
            return refusal == 0 ? exitCode : refusal;
        } catch (IOException unreadable) {
            return exitCode;
        }
    }

    /** Sends SIGTERM to a command and its descendants. */
    public void terminate(Process command) {
        table.scan().descendants(command.pid()).forEach(table::terminate);
        command.destroy();
    }

    /** Sends SIGKILL to a command and its descendants. */
    public void kill(Process command) {
        table.scan().descendants(command.pid()).forEach(table::kill);
        command.destroyForcibly();
    }

    private List<String> toPort(TaskDirectory directory, ProcessId leader, String port) throws IOException {
        if (!Files.exists(directory.image())) {
            return launcher("forward", leader.pid(), List.of(port));
        }
        List<String> arguments = new ArrayList<>(List.of(port));
        settings.isolation().containerProcsFiles(directory.id()).forEach(file -> arguments.add(file.toString()));
        return launcher("forward-container", containerProcess(leader), arguments);
    }

    /** The first descendant of the runtime that has a PID namespace of its own. */
    private long containerProcess(ProcessId runtime) throws IOException {
        Path outside = Files.readSymbolicLink(Path.of("/proc/" + runtime.pid() + "/ns/pid"));
        for (ProcessId process : table.scan().descendants(runtime.pid())) {
            if (!Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/ns/pid"))
                    .equals(outside)) {
                return process.pid();
            }
        }
        throw new IllegalStateException("container: not started yet (expected: a task that runs)");
    }

    private List<String> launcher(String use, long pid, List<String> command) {
        Path script = settings.scriptsDir().toAbsolutePath().resolve(Spawner.LAUNCHER);
        List<String> words = new ArrayList<>(List.of("perl", script.toString(), use, Long.toString(pid)));
        words.addAll(command);
        return words;
    }

    private List<String> inContainer(TaskDirectory directory, List<String> command, boolean terminal)
            throws IOException {
        Containers containers = settings.containers()
                .orElseThrow(() -> new IllegalStateException("runtime: none on this node any more"));
        List<String> words = new ArrayList<>(List.of(
                "sh",
                "-c",
                "echo \"$0\" >/proc/self/oom_score_adj; exec \"$@\"",
                Integer.toString(Journal.oomScore(start(directory).task())),
                containers.runtime().toString(),
                "--root",
                containers.state().toString(),
                "exec"));
        ContainerSpec.closedDirectory(ContainerSpec.read(directory.bundle()))
                .ifPresent(closed -> words.addAll(List.of("--cwd", closed)));
        if (terminal) {
            words.add("--tty");
        }
        words.add(directory.id());
        words.addAll(command);
        return words;
    }

    /** By {@code script} of util-linux, which has what it takes to make one. */
    private static List<String> onTerminal(List<String> inside, Terminal terminal) {
        String quoted = ShellWords.join(inside);
        String sized = terminal.getRows() > 0 && terminal.getColumns() > 0
                ? "stty rows " + terminal.getRows() + " cols " + terminal.getColumns() + "; exec " + quoted
                : "exec " + quoted;
        return List.of("script", "-q", "-e", "-f", "-c", sized, "/dev/null");
    }

    /** Counts the cores of a task, which are none if it is not on this node. */
    public int cores(String allocationId) {
        Optional<TaskDirectory> directory = directory(allocationId);
        try {
            return directory.isEmpty()
                    ? 0
                    : start(directory.get()).task().getAllocation().getClaim().getCoresCount();
        } catch (IOException | IllegalStateException unreadable) {
            return 0;
        }
    }

    /** Whether the task has ended or is being ended. */
    public boolean over(String allocationId) {
        Optional<TaskDirectory> directory = directory(allocationId);
        try {
            return directory.isEmpty()
                    || ends(directory.get())
                    || leader(directory.get()).isEmpty();
        } catch (IOException unreadable) {
            return true;
        }
    }

    private static boolean ends(TaskDirectory directory) {
        return Files.exists(directory.stopMark()) || Files.exists(directory.fenceMark());
    }

    /** The live process that the task's program is. */
    private Optional<ProcessId> leader(TaskDirectory directory) throws IOException {
        Optional<Path> claim = LaunchRecord.find(directory);
        return claim.isEmpty()
                ? Optional.empty()
                : LaunchRecord.read(claim.get()).leader().filter(table::isLive);
    }

    private static Journal.Start start(TaskDirectory directory) throws IOException {
        return Journal.read(directory)
                .orElseThrow(() -> new IllegalStateException("allocation: " + directory.id() + " has no journal"));
    }

    /** Whatever a server asks for, it stays within one directory. */
    private Optional<TaskDirectory> directory(String allocationId) {
        return Optional.of(allocationId)
                .filter(TaskDirectory::isId)
                .map(id ->
                        new TaskDirectory(settings.tasksDir().toAbsolutePath().resolve(id)))
                .filter(directory -> Files.exists(directory.journal()));
    }
}
