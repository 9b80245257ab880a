package io.surestate.agent.progress;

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

    /** What happened since the call before. */
    enum Flow {
        NONE,
        /** Each reader wrote as much as it read, as {@code tee} does. So the output can be judged where it arrives. */
        PASSED_ON,
        /** A reader keeps, drops or compresses output. */
        HELD_BACK
    }

    Flow flow(List<Member> working) {
        Map<ProcessId, Transfers> counters = new HashMap<>();
        Set<String> written = new HashSet<>();
        for (Member member : working) {
            counters.put(member.id(), member.ownTransfers());
            if (added(member, counters).written() > 0) {
                outputs(member).forEach(written::add);
            }
        }
        Flow flow = Flow.NONE;
        for (Member member : written.isEmpty() ? List.<Member>of() : working) {
            Transfers added = added(member, counters);
            if (flow != Flow.HELD_BACK && added.read() > 0 && inputs(member).anyMatch(written::contains)) {
                flow = added.written() < added.read() ? Flow.HELD_BACK : Flow.PASSED_ON;
            }
        }
        counted = counters;
        return flow;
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
