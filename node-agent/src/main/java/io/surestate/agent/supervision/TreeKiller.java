package io.surestate.agent.supervision;

import io.surestate.agent.proc.ContainerProcesses;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.agent.proc.SignalActions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Kills a process tree: one stop signal to each member, then SIGKILL after the grace period until none is left. Not
 * thread-safe.
 *
 * <p>Processes that appear while a handler may be running get no stop signal, since they do the handler's work.
 *
 * <p>The launcher and the OCI runtime are spared while they may still record the exit and copy output.
 *
 * <p>The exit of a container's program ends the whole container. If it has no handler, it gets no stop signal, and is
 * killed once the processes with a handler have exited. Its init gets none either, since it would forward a second one.
 *
 * <p>In a task that drains, only the first process gets the stop signal, and the others get theirs once it has exited.
 */
final class TreeKiller {
    private static final long WITNESS_MILLIS_MAX = 2_000;
    private static final int EMPTY_SCANS = 2;
    private static final int STOP = 15;

    private final Set<ProcessId> signalled = new HashSet<>();
    /** Those of them without a signal handler. */
    private final Set<ProcessId> withoutHandler = new HashSet<>();

    private final boolean contained;

    private long killMillis = Long.MAX_VALUE;
    private long witnessesAloneMillis = -1;
    private int emptyScans;

    /** @param contained the task has an image */
    TreeKiller(boolean contained) {
        this.contained = contained;
    }

    /** Kill from {@code nowMillis} plus {@code graceMillis} on, or earlier if that was said before. */
    void begin(long nowMillis, long graceMillis) {
        killMillis = Math.min(killMillis, nowMillis + graceMillis);
    }

    boolean begun() {
        return killMillis != Long.MAX_VALUE;
    }

    /** Whether the grace is over. */
    boolean kills(long nowMillis) {
        return nowMillis >= killMillis;
    }

    /** Whether only launcher and runtime have remained for so long that they must be killed. */
    boolean outlasts(long nowMillis) {
        return witnessesAloneMillis >= 0 && nowMillis - witnessesAloneMillis >= WITNESS_MILLIS_MAX;
    }

    /**
     * Signals the remaining {@code members}.
     *
     * @param draining the leader of a task that drains
     * @return whether the tree is confirmed empty: by two consecutive scans, since one can miss a new child
     */
    boolean signalRemaining(
            TaskMembers.Found found,
            Set<ProcessId> witnesses,
            Optional<ProcessId> draining,
            ProcessTable table,
            long nowMillis) {
        List<ProcessId> members = found.members();
        if (members.isEmpty()) {
            emptyScans = found.undecided().isEmpty() ? emptyScans + 1 : 0;
            return emptyScans >= EMPTY_SCANS;
        }
        emptyScans = 0;
        boolean witnessesAlone = witnesses.containsAll(members);
        if (!witnessesAlone) {
            witnessesAloneMillis = -1;
        } else if (witnessesAloneMillis < 0) {
            witnessesAloneMillis = nowMillis;
        }

        // Parents first: a shell whose child ends before the shell has the signal would skip its handler.
        List<ProcessId> ordered =
                members.stream().sorted(ProcessId.OLDEST_FIRST).toList();
        Optional<ContainerProcesses> container = contained
                ? ContainerProcesses.among(ordered.stream().map(ProcessId::pid).toList(), table)
                : Optional.empty();
        if (draining.isPresent() && signalled.isEmpty() && !kills(nowMillis)) {
            long first = container
                    .map(ContainerProcesses::program)
                    .orElse(draining.get().pid());
            FirstHandlers.among(ordered, first, STOP, table).stream()
                    .filter(member -> !witnesses.contains(member) && table.isLive(member))
                    .forEach(member -> signal(member, container, table));
        }
        boolean handled =
                members.stream().anyMatch(member -> signalled.contains(member) && !withoutHandler.contains(member));
        for (ProcessId member : ordered) {
            boolean spared = witnesses.contains(member) && !outlasts(nowMillis);
            if (!spared) {
                if (witnesses.contains(member) || kills(nowMillis)) {
                    table.kill(member);
                } else if (!handled) {
                    signal(member, container, table);
                }
            }
        }
        endTheShielded(members, witnesses, table);
        return false;
    }

    private void signal(ProcessId member, Optional<ContainerProcesses> container, ProcessTable table) {
        if (!signalled.add(member)) {
            return;
        }
        boolean init = container.flatMap(ContainerProcesses::init).equals(Optional.of(member.pid()));
        boolean program = container.map(ContainerProcesses::program).equals(Optional.of(member.pid()));
        // Asked before: a handler may change it.
        boolean dies = table.signals(member.pid())
                .filter(actions -> actions.takes(STOP))
                .isPresent();
        if (init || dies) {
            withoutHandler.add(member);
        }
        if (!init && !(program && dies)) {
            table.terminate(member);
        }
    }

    private void endTheShielded(List<ProcessId> members, Set<ProcessId> witnesses, ProcessTable table) {
        List<ProcessId> left =
                members.stream().filter(member -> !witnesses.contains(member)).toList();
        if (withoutHandler.containsAll(left)) {
            left.stream()
                    .filter(member -> table.signals(member.pid())
                            .filter(SignalActions::first)
                            .isPresent())
                    .forEach(table::kill);
        }
    }
}
