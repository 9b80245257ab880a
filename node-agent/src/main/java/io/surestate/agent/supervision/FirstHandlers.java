package io.surestate.agent.supervision;

import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.agent.proc.SignalActions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the server in a task's process tree: its first process, or what a shell without a signal handler has started. */
final class FirstHandlers {
    private FirstHandlers() {}

    /**
     * Returns the topmost processes from {@code first} down that handle the signal.
     *
     * @param members parents before their children
     */
    static List<ProcessId> among(List<ProcessId> members, long first, int signal, ProcessTable table) {
        List<ProcessId> handlers = new ArrayList<>();
        Set<Long> wrappers = new HashSet<>();
        for (ProcessId member : members) {
            Optional<SignalActions> actions = table.signals(member.pid())
                    .filter(found -> member.pid() == first || wrappers.contains(found.parent()));
            if (actions.filter(found -> found.catches(signal)).isPresent()) {
                handlers.add(member);
            } else if (actions.isPresent()) {
                wrappers.add(member.pid());
            }
        }
        return handlers;
    }
}
