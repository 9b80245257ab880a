package io.surestate.agent.progress;

import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.progress.Member.Transfers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells whether a task that prints nothing loads, saves or compiles. Not thread-safe; may block. */
final class ProcessSigns {
    /** This is far above what monitoring threads and heartbeats cause. */
    private static final long BYTES_PER_SECOND_MIN = 512 << 10;

    /** A script inherits the counters of the commands that it ran. This is far above what the starts of Surestate's own cause. */
    private static final long INHERITED_BYTES_PER_SECOND_MIN = 64 << 20;

    private static final Set<String> COMPILERS = Set.of(
            "cc1", "cc1plus", "lto1", "ld", "clang", "clang++", "nvcc", "cicc", "ptxas", "nvlink", "hipcc", "ccec",
            "bisheng");

    private Map<ProcessId, Counters> counted = Map.of();
    private Set<ProcessId> others = Set.of();
    private long lastMillis = -1;

    private record Counters(Transfers own, Transfers withChildren) {}

    /**
     * Returns whether the working processes have done so since the call before.
     *
     * @param stepsRan says whether a step has started or ended meanwhile
     */
    boolean areBusy(Members members, List<Member> working, boolean stepsRan, long nowMillis) {
        Map<ProcessId, Counters> counters = new HashMap<>();
        long own = 0;
        long withChildren = 0;
        for (Member member : working) {
            Counters before = counted.getOrDefault(member.id(), new Counters(Transfers.NONE, Transfers.NONE));
            Counters now = new Counters(member.ownTransfers(), member.transfers());
            own += now.own().since(before.own()).total();
            withChildren += now.withChildren().since(before.withChildren()).total();
            counters.put(member.id(), now);
        }
        Set<ProcessId> othersNow = members.all().stream()
                .map(Member::id)
                .filter(id -> !counters.containsKey(id))
                .collect(Collectors.toSet());
        long inheritedMin =
                stepsRan || !othersNow.containsAll(others) ? INHERITED_BYTES_PER_SECOND_MIN : BYTES_PER_SECOND_MIN;
        double seconds = Math.max(1, nowMillis - lastMillis) / 1_000.0;
        boolean transfers =
                lastMillis >= 0 && (own >= BYTES_PER_SECOND_MIN * seconds || withChildren >= inheritedMin * seconds);
        counted = counters;
        others = othersNow;
        lastMillis = nowMillis;
        return transfers
                || working.stream()
                        .map(Member::stat)
                        .anyMatch(stat -> stat.state() == 'R' && COMPILERS.contains(stat.name()));
    }
}
