package io.surestate.bench.faults.check;

import io.surestate.bench.faults.history.Event.AllocationChange;
import io.surestate.bench.faults.history.Event.StoredJob;
import io.surestate.bench.faults.history.Event.TaskRun;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Every acknowledged write is in the state that the servers show at the end, and no later write went back before it. */
final class Durability {
    private final Map<String, StoredJob> jobs = new HashMap<>();
    private final Map<String, List<AllocationChange>> allocations;
    private final Set<String> completed;

    private Durability(History history) {
        history.all(StoredJob.class).forEach(job -> jobs.put(job.id(), job));
        allocations = history.all(AllocationChange.class).stream().collect(Collectors.groupingBy(AllocationChange::id));
        completed = history.all(TaskRun.class).stream()
                .filter(TaskRun::completed)
                .map(TaskRun::job)
                .collect(Collectors.toSet());
    }

    static List<String> check(History history) {
        Durability stored = new Durability(history);
        List<Write> accepted = history.all(Write.class).stream()
                .filter(write -> write.answer().accepted())
                .toList();
        List<String> violations = new ArrayList<>(reordered(accepted));
        accepted.stream()
                .filter(write -> !stored.shows(write))
                .forEach(write -> violations.add("acknowledged, but without effect at the end: " + write));
        return violations;
    }

    private boolean shows(Write write) {
        Optional<StoredJob> job = Optional.ofNullable(jobs.get(write.answer().id()))
                .filter(found -> found.name().equals(write.name()));
        return switch (write.operation()) {
            case SUBMIT, SIMULATE -> job.isPresent();
            case RUN -> job.isPresent() && completed.contains(write.name());
            case CANCEL ->
                job.filter(found -> found.phase().equals("CANCELLED")).isPresent();
            case COMMIT, CONFIRM -> changed(write, "BOUND", true);
            case HOLD -> changed(write, "HELD", true);
            case RELEASE -> changed(write, "RELEASED", true);
            // The hold may have expired before.
            case RELEASE_HOLD -> changed(write, "RELEASED", false);
        };
    }

    private boolean changed(Write write, String state, boolean byThisWrite) {
        long revision = write.answer().revision();
        return allocations.getOrDefault(write.answer().id(), List.of()).stream()
                .filter(change ->
                        change.name().equals(write.name()) && change.state().equals(state))
                .filter(change -> change.devices().equals(List.of(write.device())))
                .anyMatch(change -> byThisWrite ? change.revision() == revision : change.revision() <= revision);
    }

    /** A write that was sent after another was acknowledged must have a greater revision. */
    private static List<String> reordered(List<Write> writes) {
        List<Write> newestFirst = new ArrayList<>(writes);
        newestFirst.sort(
                Comparator.comparingLong((Write write) -> -write.answer().revision())
                        .thenComparingLong(Write::answered));
        List<String> violations = new ArrayList<>();
        long earliestAnswer = Long.MAX_VALUE;
        for (Write write : newestFirst) {
            if (write.sent() > earliestAnswer) {
                violations.add("sent after its revision or a later one was acknowledged: " + write);
            }
            earliestAnswer = Math.min(earliestAnswer, write.answered());
        }
        return violations;
    }
}
