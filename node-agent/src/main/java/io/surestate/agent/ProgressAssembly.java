package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.core.BootClock;
import io.surestate.agent.files.FileSystemStage;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.agent.progress.Diagnoser;
import io.surestate.agent.progress.ProgressWatch;
import io.surestate.agent.usage.TaskProcesses;
import io.surestate.daemon.Program;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Wires the watch for stalled tasks. */
final class ProgressAssembly {
    private static final Duration STACK_LIMIT = Duration.ofSeconds(10);
    private static final int STACK_BYTES_MAX = 1 << 20;

    private ProgressAssembly() {}

    static ProgressWatch of(
            AgentContext agent,
            DriverSettings settings,
            BootClock clock,
            ProcessTable table,
            FileSystemStage fileSystems) {
        // py-spy is often installed in an environment of Python, which only the agent's own PATH may have.
        String path = Stream.of(
                        set(set(agent.config().discovery()).programPath()),
                        System.getenv().getOrDefault("PATH", ""))
                .flatMap(directories -> Stream.of(directories.split(":", -1)))
                .filter(directory -> directory.startsWith("/"))
                .collect(Collectors.joining(":"));
        Optional<String> hook =
                Optional.ofNullable(set(agent.config().hooks()).stack()).map(HooksConfig.StackHook::program);
        ProgressWatch watch = new ProgressWatch(
                settings,
                new Diagnoser(
                        new TaskProcesses(table, settings::token),
                        new Program(hook.orElse("py-spy"), new Program.Bounds(path, STACK_LIMIT, STACK_BYTES_MAX)),
                        hook.isPresent() ? List.of() : List.of("dump", "--pid"),
                        agent.threads().commands(),
                        ProcessHandle.current().pid()),
                fileSystems::hangsFor);
        agent.threads().repeatPoll("progress", () -> watch.sample(clock.nowMillis()), ProgressWatch.SAMPLE_MILLIS);
        return watch;
    }
}
