package io.surestate.agent.usage;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessSnapshot;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.v1.DesiredTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Finds the processes of running tasks: those in a task's session, and those that carry its token. May block. */
public record TaskProcesses(ProcessTable table, Function<DesiredTask, String> token) {
    /** By allocation id, the oldest first. A task without any is left out. */
    public Map<String, List<ProcessId>> of(List<KnownTask> tasks) {
        Map<Long, String> bySession = new HashMap<>();
        Map<String, String> byToken = new HashMap<>();
        for (KnownTask task : tasks) {
            bySession.put(task.report().getPid(), task.allocationId());
            byToken.put(token.apply(task.desired()), task.allocationId());
        }
        Map<String, List<ProcessId>> found = new HashMap<>();
        ProcessSnapshot snapshot = table.scan();
        Map<ProcessId, String> tokens = snapshot.tokens(snapshot.all().stream()
                .filter(process -> !bySession.containsKey(process.stat().session()))
                .toList());
        for (ProcessTable.Entry process : snapshot.all()) {
            Optional.ofNullable(bySession.get(process.stat().session()))
                    .or(() -> Optional.ofNullable(tokens.get(process.id())).map(byToken::get))
                    .ifPresent(id -> found.computeIfAbsent(id, first -> new ArrayList<>())
                            .add(process.id()));
        }
        found.values().forEach(processes -> processes.sort(ProcessId.OLDEST_FIRST));
        return found;
    }
}
