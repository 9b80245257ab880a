package io.surestate.bench.faults.report;

import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The outages of the single faults that took effect, by kind. Immutable. */
public final class Outages {
    private final Map<String, List<Long>> millis = new TreeMap<>();

    public Outages(List<History> histories) {
        for (History history : histories) {
            for (List<Fault> round : history.rounds()) {
                Fault fault = round.get(0);
                if (round.size() == 1 && !fault.evidence().isEmpty()) {
                    millis.computeIfAbsent(fault.kind(), kind -> new ArrayList<>())
                            .add(history.outageMillis(fault.injected(), fault.ended()));
                }
            }
        }
        millis.values().forEach(Collections::sort);
    }

    public Set<String> kinds() {
        return Collections.unmodifiableSet(millis.keySet());
    }

    public int count(String kind) {
        return sorted(kind).size();
    }

    /** Of a kind that was measured. */
    public double medianSeconds(String kind) {
        List<Long> all = sorted(kind);
        return (all.get((all.size() - 1) / 2) + all.get(all.size() / 2)) / 2e3;
    }

    /** Of a kind that was measured. */
    public double longestSeconds(String kind) {
        return sorted(kind).get(count(kind) - 1) / 1e3;
    }

    public long countOver(String kind, Duration limit) {
        return sorted(kind).stream().filter(outage -> outage > limit.toMillis()).count();
    }

    private List<Long> sorted(String kind) {
        return millis.getOrDefault(kind, List.of());
    }
}
