package io.surestate.server.subsystem.job;

import io.surestate.api.Names;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.node.relay.ExecRelay;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;

/** Validates exec requests and resolves their target task. */
final class ExecAdmission {
    private static final int PORT_MAX = 65_535;

    private ExecAdmission() {}

    static void check(ExecStart start) {
        if (start.getPort() == 0) {
            checkCommand(start);
        } else {
            Problems.range("port", start.getPort(), 1, PORT_MAX);
            if (start.getCommandCount() > 0 || start.hasTerminal()) {
                throw Problems.invalid("port: given together with a command or a terminal (expected: one of them)");
            }
        }
        if (!start.getGroup().isEmpty() && !start.getNode().isEmpty()) {
            throw Problems.invalid("node: given together with a group (expected: one of them)");
        }
        Problems.length("node", start.getNode(), ApiLimits.NAME_CHARS_MAX);
        RuntimeEnvironmentAdmission.checkImage(
                "container.image", start.getContainer().getImage());
    }

    private static void checkCommand(ExecStart start) {
        Problems.range("command arguments", start.getCommandCount(), 1, JobLimits.COMMAND_ARGUMENTS_MAX);
        Problems.range(
                "command characters",
                start.getCommandList().stream().mapToLong(String::length).sum(),
                1,
                JobLimits.COMMAND_CHARS_MAX);
        if (start.getCommand(0).isEmpty() || start.getCommandList().stream().anyMatch(word -> word.indexOf(0) >= 0)) {
            throw Problems.invalid(Names.message("command", start.getCommand(0), "a program, and no NUL"));
        }
        Problems.length("terminal.type", start.getTerminal().getType(), ApiLimits.LABEL_CHARS_MAX);
        Problems.range("terminal.rows", start.getTerminal().getRows(), 0, AgentLimits.TERMINAL_SIDE_MAX);
        Problems.range("terminal.columns", start.getTerminal().getColumns(), 0, AgentLimits.TERMINAL_SIDE_MAX);
    }

    /** Finds the allocation in which the command is to run, or refuses as {@link #task} does. */
    static ExecRelay.Destination destination(StateView view, Job job, ExecStart start) {
        ClusterState state = view.state();
        JobLookup.Found found = state.job(job.getUid())
                .map(entry -> new JobLookup.Found(job, candidates(state, entry, start), true))
                .orElseGet(() -> new JobLookup.Found(job, JobLookup.lastTasks(view, job), false));
        Task task = task(found, start);
        int cores = state.allocation(task.getNode(), task.getAllocationId())
                .map(allocation -> allocation.getClaim().getCoresCount())
                .orElse(0);
        return new ExecRelay.Destination.OnNode(task.getNode(), task.getAllocationId(), cores);
    }

    /** A step makes an Exec for each of its nodes, so a named task is looked up, and only one without an allocation is searched for. */
    private static List<Task> candidates(ClusterState state, JobEntry job, ExecStart start) {
        if (!start.getGroup().isEmpty()) {
            return job.task(start.getGroup(), start.getIndex()).stream().toList();
        }
        List<Task> onNode = state.node(start.getNode()).stream()
                .flatMap(node -> node.allocations().stream())
                .map(Allocation::getTask)
                .filter(task -> task.getJobUid().equals(job.job().getUid()))
                .flatMapToInt(task -> job.position(task.getGroup(), task.getIndex()).stream())
                .sorted()
                .mapToObj(job.tasks()::get)
                .toList();
        return onNode.isEmpty() ? job.tasks() : onNode;
    }

    /** A running task. Refuses if there is none, retryably if one is about to start. */
    static Task task(JobLookup.Found found, ExecStart start) {
        List<Task> meant = found.tasks().stream()
                .filter(task -> start.getGroup().isEmpty()
                        || (task.getGroup().equals(start.getGroup()) && task.getIndex() == start.getIndex()))
                .filter(task -> start.getNode().isEmpty() || task.getNode().equals(start.getNode()))
                .toList();
        if (meant.isEmpty()) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_NOT_FOUND,
                    Names.message(
                            "task", which(start), "a task of job " + found.job().getName()));
        }
        Optional<Task> running = meant.stream()
                .filter(task -> task.getState() == TaskState.TASK_STATE_RUNNING)
                .findFirst();
        return running.orElseThrow(() -> meant.stream().anyMatch(ExecAdmission::startsSoon)
                ? Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, requested(found, start) + " has not started yet")
                : Refused.of(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        requested(found, start) + " does not run (expected: a task that runs)"));
    }

    private static String requested(JobLookup.Found found, ExecStart start) {
        return start.getGroup().isEmpty() && start.getNode().isEmpty()
                ? "job: " + found.job().getName()
                : "task: " + which(start);
    }

    private static String which(ExecStart start) {
        String task = start.getGroup().isEmpty() ? "any" : start.getGroup() + "/" + start.getIndex();
        return start.getNode().isEmpty() ? task : task + " on node " + start.getNode();
    }

    private static boolean startsSoon(Task task) {
        return task.getState() == TaskState.TASK_STATE_ALLOCATED || task.getState() == TaskState.TASK_STATE_STARTING;
    }
}
