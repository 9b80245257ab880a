package io.surestate.agent;

import com.google.common.base.Suppliers;
import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.core.AgentIdentity;
import io.surestate.agent.core.BootClock;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.Journal;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.launch.TaskExec;
import io.surestate.agent.step.owner.CommandService;
import io.surestate.agent.step.owner.ExecReaper;
import io.surestate.agent.step.owner.SrunAllowance;
import io.surestate.agent.step.owner.StepServer;
import io.surestate.api.JobTokens;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NumaNode;
import io.surestate.client.ClusterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Executor;
import oshi.nativefree.SystemInfo;

/** Wires the owner of this node's steps. */
final class StepsAssembly {
    /** A node that allocates nearly all of its memory still allows sruns so much. */
    private static final long ALLOWANCE_BYTES_MIN = 256 << 20;

    private StepsAssembly() {}

    static StepServer of(
            AgentContext agent, DriverSettings settings, AgentIdentity identity, TaskExec exec, BootClock clock)
            throws IOException {
        // These threads wait in calls that no interrupt ends, and must not delay the agent's stop.
        Executor threads = AgentThreads.unbounded("steps");
        CommandService service = new CommandService(
                Optional.ofNullable(System.getenv("SURESTATE_HOME")).map(Path::of),
                settings.scriptsDir().resolve("commands"),
                settings.tools().privileged(),
                clock,
                threads);
        return new StepServer(
                directory -> new ExecReaper(directory, exec, task -> jobClient(agent, identity, task), threads),
                service::directory,
                new SrunAllowance(
                        Suppliers.memoize(() -> allowanceBytes(settings))::get,
                        (id, bytes) -> extendMemory(settings, id, bytes)),
                clock,
                threads);
    }

    /** Returns half of the memory that the node does not allocate. */
    private static long allowanceBytes(DriverSettings settings) {
        long total = new SystemInfo().getHardware().getMemory().getTotal();
        return Math.max(
                ALLOWANCE_BYTES_MIN,
                (total
                                - settings.isolation().node().get().getNumaList().stream()
                                        .mapToLong(NumaNode::getMemoryBytes)
                                        .sum())
                        / 2);
    }

    private static void extendMemory(DriverSettings settings, String allocationId, long bytes) throws IOException {
        Optional<ControlGroup> group = settings.isolation().group(allocationId);
        long held = Journal.read(new TaskDirectory(settings.tasksDir().resolve(allocationId)))
                .map(start -> settings.isolation().bounds(start.task()).memoryBytes())
                .orElse(0L);
        if (group.isPresent() && held > 0) {
            group.get().setMemoryLimit(held + bytes);
        }
    }

    /** Returns a client with the token that the task has itself. */
    private static ClusterClient jobClient(AgentContext agent, AgentIdentity identity, DesiredTask task) {
        return agent.tls().isEmpty() || task.getPrincipal().isEmpty()
                ? agent.connection().newClient()
                : agent.connection()
                        .newClient(JobTokens.issue(
                                identity.jobTokenKey().toByteArray(),
                                task.getAllocation().getNode(),
                                task.getAllocation().getTask().getJobUid()));
    }
}
