package io.surestate.agent.proc;

import io.surestate.agent.proc.ProcessTable.Entry;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The live processes of one scan, how they are related, and whose tokens they carry. Thread-safe. */
public final class ProcessSnapshot {
    private static final int RELATIVES_MAX = 64;

    private final Map<Long, Entry> byPid = new LinkedHashMap<>();
    private final Map<Long, List<Entry>> children;
    private final ProcReader reader;
    private final Map<Long, String> tokens = new HashMap<>();

    /** Holds what earlier scans have read, for the processes whose environment no longer answers. */
    private final Map<ProcessId, String> lastTokens;

    ProcessSnapshot(List<Entry> entries, ProcReader reader, Map<ProcessId, String> lastTokens) {
        entries.forEach(entry -> byPid.put(entry.id().pid(), entry));
        this.children = entries.stream()
                .collect(Collectors.groupingBy(entry -> entry.stat().parent()));
        this.reader = reader;
        this.lastTokens = lastTokens;
    }

    public Collection<Entry> all() {
        return Collections.unmodifiableCollection(byPid.values());
    }

    public Optional<Entry> find(long pid) {
        return Optional.ofNullable(byPid.get(pid));
    }

    public List<ProcessId> children(long pid) {
        return children.getOrDefault(pid, List.of()).stream().map(Entry::id).toList();
    }

    /** Returns the descendants of a process, the oldest first. */
    public List<ProcessId> descendants(long pid) {
        Set<ProcessId> found = new TreeSet<>(ProcessId.OLDEST_FIRST);
        Deque<ProcessId> left = new ArrayDeque<>(children(pid));
        while (!left.isEmpty()) {
            ProcessId next = left.pop();
            if (found.add(next)) {
                left.addAll(children(next.pid()));
            }
        }
        return List.copyOf(found);
    }

    /**
     * Returns the token of each process, which is empty if it has none. A process whose environment cannot be read has the token that
     * it had before, or else that of its parent or its session's leader. If it has neither, the result lacks it.
     */
    public synchronized Map<ProcessId, String> tokens(Collection<Entry> processes) {
        read(processes);
        Map<ProcessId, String> found = new LinkedHashMap<>();
        processes.forEach(process -> token(process, RELATIVES_MAX).ifPresent(token -> found.put(process.id(), token)));
        return found;
    }

    private void read(Collection<Entry> processes) {
        List<Long> unread = processes.stream()
                .map(process -> process.id().pid())
                .filter(pid -> !tokens.containsKey(pid))
                .toList();
        if (!unread.isEmpty()) {
            tokens.putAll(reader.readAll(
                    unread,
                    "environ",
                    text -> ProcessTable.variables(text).getOrDefault(ProcessTable.TOKEN, ""),
                    Duration.ZERO));
        }
    }

    private Optional<String> token(Entry process, int relativesLeft) {
        String own = tokens.get(process.id().pid());
        if (own != null) {
            // A process that hangs in its exit has no environment any more. Without its start time, its PID may have
            // been reused.
            return Optional.of(
                    process.id().startTicks() == ProcessStat.UNKNOWN_START
                            ? own
                            : lastTokens.merge(process.id(), own, (last, now) -> now.isEmpty() ? last : now));
        }
        if (lastTokens.containsKey(process.id()) || process.stat().session() == 0) {
            // Every task has a session of its own, which is never the one that the first process was given.
            return Optional.of(lastTokens.getOrDefault(process.id(), ""));
        }
        Optional<Entry> relative = find(process.stat().parent() > 1
                        ? process.stat().parent()
                        : process.stat().session())
                .filter(other -> relativesLeft > 0 && !other.equals(process));
        read(relative.stream().toList());
        return relative.flatMap(other -> token(other, relativesLeft - 1));
    }
}
