package io.surestate.agent.progress;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.host.Tools;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.usage.TaskProcesses;
import io.surestate.api.limits.StallLimits;
import io.surestate.api.v1.ProcessState;
import io.surestate.api.v1.RankState;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Describes the ranks of a stalled task, and leaves their whole stacks in its directory. Thread-safe; blocks.
 *
 * @param stacks prints the stack of a process, given these words and its PID
 * @param workers take the stacks of several ranks at once
 * @param agentPid of the parent of the commands that callers run within tasks
 */
public record Diagnoser(
        TaskProcesses processes, Program stacks, List<String> arguments, Executor workers, long agentPid) {
    /** In the task's working directory. */
    static final String REPORT = "surestate-stall.txt";

    private static final Logger LOG = LoggerFactory.getLogger(Diagnoser.class);
    private static final int STACKS_AT_ONCE = 16;

    Members members(List<ProcessId> ofTask) {
        return new Members(Member.of(processes.table(), ofTask), agentPid);
    }

    List<RankState> diagnose(KnownTask task, Path workDirectory) {
        List<RankProcesses.Rank> ranks = new RankProcesses(
                        members(processes.of(List.of(task)).getOrDefault(task.allocationId(), List.of())))
                .find().stream().limit(StallLimits.RANKS_PER_NODE_MAX).toList();
        List<RankState> states = new ArrayList<>();
        StringBuilder report = new StringBuilder();
        for (int first = 0; first < ranks.size(); first += STACKS_AT_ONCE) {
            List<RankProcesses.Rank> batch = ranks.subList(first, Math.min(ranks.size(), first + STACKS_AT_ONCE));
            List<CompletableFuture<Stack>> taken = batch.stream()
                    .map(rank -> CompletableFuture.supplyAsync(() -> stackOf(rank), workers))
                    .toList();
            for (int at = 0; at < batch.size(); at++) {
                RankProcesses.Rank rank = batch.get(at);
                Stack stack = taken.get(at).join();
                states.add(stack.addTo(RankState.newBuilder()
                                .setRank(rank.number())
                                .setWorldSize(rank.worldSize())
                                .setState(rank.state()))
                        .build());
                report.append(describe(rank, stack));
            }
        }
        write(workDirectory.resolve(REPORT), report.toString());
        return states;
    }

    /** A debugger would wait for ever for a process that is stopped or in the kernel. */
    private Stack stackOf(RankProcesses.Rank rank) {
        if (rank.state() == ProcessState.PROCESS_STATE_STOPPED
                || rank.state() == ProcessState.PROCESS_STATE_UNINTERRUPTIBLE) {
            return Stack.UNKNOWN;
        }
        List<String> words = Stream.concat(arguments.stream(), Stream.of(Long.toString(rank.pid())))
                .toList();
        Program.Result result = stacks.run(words);
        if (result instanceof Program.Failed failed
                && failed.printed().errors().toLowerCase(Locale.ROOT).contains("permission denied")) {
            // The debugger reads the rank's interpreter, which may lie in a home that is closed to root.
            result = asAccountOf(rank)
                    .map(setpriv -> stacks.runThrough(setpriv, words))
                    .orElse(result);
        }
        return result instanceof Program.Output printed ? Stack.parse(printed.text()) : Stack.UNKNOWN;
    }

    private Optional<List<String>> asAccountOf(RankProcesses.Rank rank) {
        return Member.of(
                        processes.table(),
                        processes.table().identify(rank.pid()).stream().toList())
                .stream()
                .map(Member::ids)
                .filter(ids -> !ids.isEmpty())
                .map(ids -> Stream.of(ids.split(" ", -1)).map(id -> "+" + id).toList())
                .findFirst()
                .map(ids -> List.of(
                        Tools.path("setpriv").map(Path::toString).orElse("setpriv"),
                        "--reuid=" + ids.get(0),
                        "--regid=" + ids.get(1),
                        "--groups=" + String.join(",", ids.subList(1, ids.size())),
                        "--inh-caps=+sys_ptrace",
                        "--ambient-caps=+sys_ptrace"));
    }

    private static String describe(RankProcesses.Rank rank, Stack stack) {
        return (rank.number() == RankProcesses.TASK ? "task" : "rank " + rank.number()) + ": " + rank.name() + ", pid "
                + rank.pid() + ", "
                + rank.state().name().replace("PROCESS_STATE_", "").toLowerCase(Locale.ROOT) + "\n"
                + stack.frames().stream().map(frame -> "    " + frame + "\n").collect(Collectors.joining());
    }

    /** The directory is the job's, which may have put a link there. */
    private static void write(Path file, String text) {
        try {
            Files.deleteIfExists(file);
            Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
        } catch (IOException failed) {
            LOG.warn("Stacks not recorded: {}", failed.toString());
        }
    }
}
