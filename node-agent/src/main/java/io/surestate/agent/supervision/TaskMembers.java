package io.surestate.agent.supervision;

import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.launch.LaunchRecord;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessSnapshot;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.agent.proc.ProcessTable.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the processes of a task that is ending: by its record, its session, its cgroup and its token. Not thread-safe. */
final class TaskMembers {
    private final String token;
    private final Optional<ControlGroup> group;

    /**
     * Holds the result of one search.
     *
     * @param undecided may belong to the task, but their environment cannot be read; they are not killed, and the task cannot end
     */
    record Found(List<ProcessId> members, List<ProcessId> undecided) {}

    TaskMembers(String token, Optional<ControlGroup> group) {
        this.token = token;
        this.group = group;
    }

    Found find(LaunchRecord record, ProcessSnapshot processes, ProcessTable table) throws IOException {
        Set<ProcessId> members = new LinkedHashSet<>();
        Stream.of(record.busyLauncher().stream(), record.leader().stream(), record.copiers().stream())
                .flatMap(recorded -> recorded)
                .filter(id -> processes
                        .find(id.pid())
                        .map(Entry::id)
                        .filter(id::matches)
                        .isPresent())
                .forEach(members::add);
        Set<Long> recorded = members.stream().map(ProcessId::pid).collect(Collectors.toSet());
        // A reused PID names another session.
        long session = record.leader()
                .map(ProcessId::pid)
                .filter(pid -> recorded.contains(pid) || processes.find(pid).isEmpty())
                .orElse(-1L);
        long sinceTicks =
                record.leader().or(record::launcher).map(ProcessId::startTicks).orElse(0L);
        List<Entry> candidates = new ArrayList<>();
        for (Entry process : processes.all()) {
            if (recorded.contains(process.id().pid())) {
                continue;
            }
            if (process.stat().session() == session) {
                members.add(process.id());
            } else if (process.id().startTicks() >= sinceTicks) {
                candidates.add(process);
            }
        }
        if (group.isPresent()) {
            table.entries(group.get().processes()).stream()
                    .map(Entry::id)
                    .filter(id -> !recorded.contains(id.pid()))
                    .forEach(members::add);
        }
        candidates.removeIf(process -> members.contains(process.id()));
        Map<ProcessId, String> tokens = processes.tokens(candidates);
        candidates.stream()
                .map(Entry::id)
                .filter(id -> token.equals(tokens.get(id)))
                .forEach(members::add);
        return new Found(
                List.copyOf(members),
                candidates.stream()
                        .map(Entry::id)
                        .filter(id -> group.isEmpty() && !tokens.containsKey(id))
                        .toList());
    }
}
