package io.surestate.agent.progress;

import com.google.common.collect.Comparators;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.progress.Member.Transfers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tells whether one process of a task prints to another, as in {@code train | gzip} or {@code $(train)}. What is in a pipe cannot be
 * seen, so this goes by the counters at both ends. Not thread-safe; may block.
 */
final class PipeSigns {
    /** Shells and libraries take the lowest free descriptor for the output that they capture. */
    private static final int DESCRIPTORS = 10;

    private Map<ProcessId, Transfers> counted = Map.of();

    /** These pipes were written, and no reader has been seen to read since. */
    private final Set<String> unread = new HashSet<>();

    /** The last call saw these reads without a write, because the two ends are not sampled at the same instant. */
    private Map<String, Flow> earlyReads = Map.of();

    /** This says what has happened since the call before. The later constant outweighs the earlier. */
    enum Flow {
        NONE,
        /** Each reader wrote as much as it read, as {@code tee} does. So the output can be judged where it arrives. */
        PASSED_ON,
        /** A reader keeps, drops or compresses output. */
        HELD_BACK
    }

    Flow flow(List<Member> working) {
        Map<ProcessId, Transfers> counters = new HashMap<>();
        Set<String> open = new HashSet<>();
        Map<String, Flow> reads = new HashMap<>();
        for (Member member : working) {
            counters.put(member.id(), member.ownTransfers());
            Transfers added = added(member, counters);
            List<String> outputs = outputs(member).toList();
            open.addAll(outputs);
            if (added.written() > 0) {
                unread.addAll(outputs);
            }
            if (added.read() > 0) {
                Flow flow = added.written() < added.read() ? Flow.HELD_BACK : Flow.PASSED_ON;
                inputs(member).forEach(pipe -> reads.merge(pipe, flow, Comparators::max));
            }
        }
        counted = counters;
        unread.retainAll(open);
        return match(reads);
    }

    /** Pairs the reads of this call and of the one before with the writes that no read has followed. */
    private Flow match(Map<String, Flow> reads) {
        Map<String, Flow> matched = new HashMap<>(earlyReads);
        matched.putAll(reads);
        matched.keySet().retainAll(unread);
        reads.keySet().removeAll(unread);
        unread.removeAll(matched.keySet());
        earlyReads = reads;
        return matched.values().stream().reduce(Flow.NONE, Comparators::max);
    }

    private Transfers added(Member member, Map<ProcessId, Transfers> counters) {
        return counters.getOrDefault(member.id(), Transfers.NONE)
                .since(counted.getOrDefault(member.id(), Transfers.NONE));
    }

    private static Stream<String> outputs(Member member) {
        return Stream.of("fd/1", "fd/2").map(member::link).filter(link -> link.startsWith("pipe:"));
    }

    /** A further descriptor may also be a saved copy of an output. */
    private static Stream<String> inputs(Member member) {
        return IntStream.range(0, DESCRIPTORS).filter(member::onlyReads).mapToObj(fd -> member.link("fd/" + fd));
    }
}
