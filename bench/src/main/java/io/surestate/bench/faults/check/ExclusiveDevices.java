package io.surestate.bench.faults.check;

import io.surestate.bench.faults.history.Event.AllocationChange;
import io.surestate.bench.faults.history.Event.Operation;
import io.surestate.bench.faults.history.Event.TaskRun;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.history.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * No device has two holders: not at any revision of the ledger, and not at any time among the processes that ran on it
 * and the clients that were granted it. No process outlives its allocation, and no task runs twice at once.
 */
final class ExclusiveDevices {
    /** The resolution of the clock that tasks read. */
    private static final long MARK_MILLIS = 10;

    private ExclusiveDevices() {}

    private record Use(String holder, String device, long from, long to) {}

    static List<String> check(History history) {
        List<Use> uses = new ArrayList<>(grants(history));
        uses.addAll(runs(history));
        List<String> violations = new ArrayList<>(ledger(history));
        violations.addAll(freedInUse(history));
        violations.addAll(overlaps(uses, Use::device));

        return violations;
    }

    static List<String> checkAttempts(History history) {
        return overlaps(runs(history), Use::holder);
    }

    private static List<Use> runs(History history) {
        return history.all(TaskRun.class).stream()
                .map(run -> new Use(run.job(), run.device(), run.first(), run.last()))
                .toList();
    }

    private static List<String> ledger(History history) {
        List<AllocationChange> changes = new ArrayList<>(history.ledger());
        // One revision may free a device and give it away.
        changes.sort(Comparator.comparingLong(AllocationChange::revision).thenComparing(ExclusiveDevices::holds));
        Map<String, String> holders = new HashMap<>();
        List<String> violations = new ArrayList<>();
        for (AllocationChange change : changes) {
            for (String device : change.devices()) {
                if (!holds(change)) {
                    holders.remove(device, change.id());
                    continue;
                }
                String holder = holders.putIfAbsent(device, change.id());
                if (holder != null && !holder.equals(change.id())) {
                    violations.add(device + " is held by " + holder + " and by " + change);
                }
            }
        }
        return violations;
    }

    /** A revision was committed after a write with a lower one was sent, and before one with a higher was answered. */
    private static List<String> freedInUse(History history) {
        TreeMap<Long, Write> writes = new TreeMap<>();
        history.all(Write.class).stream()
                .filter(write -> write.answer().revision() > 0)
                .forEach(write -> writes.put(write.answer().revision(), write));
        Map<String, List<TaskRun>> runs =
                history.all(TaskRun.class).stream().collect(Collectors.groupingBy(TaskRun::device));
        List<String> violations = new ArrayList<>();
        for (AllocationChange change : history.all(AllocationChange.class)) {
            Map.Entry<Long, Write> before = writes.lowerEntry(change.revision());
            Map.Entry<Long, Write> after = writes.ceilingEntry(change.revision());
            if (change.state().equals("RELEASED") && before != null && after != null) {
                change.devices().stream()
                        .flatMap(device -> runs.getOrDefault(device, List.of()).stream())
                        .filter(run ->
                                run.first() + MARK_MILLIS < before.getValue().sent())
                        .filter(run -> run.last() > after.getValue().answered() + MARK_MILLIS)
                        .forEach(
                                run -> violations.add("revision " + change.revision() + " freed the device of " + run));
            }
        }
        return violations;
    }

    private static boolean holds(AllocationChange change) {
        return !change.state().equals("RELEASED") && !change.state().equals("NOMINATED");
    }

    /** A client may use a device from the answer that binds it until it sends the release. */
    private static List<Use> grants(History history) {
        Map<String, Long> released = new HashMap<>();
        history.all(Write.class).stream()
                .filter(write -> write.operation() == Operation.RELEASE)
                .forEach(write -> released.put(write.name(), write.sent()));
        return history.all(Write.class).stream()
                .filter(write -> write.operation() == Operation.COMMIT || write.operation() == Operation.CONFIRM)
                .filter(write -> write.answer().accepted())
                .map(write -> new Use(
                        write.name(),
                        write.device(),
                        write.answered(),
                        released.getOrDefault(write.name(), Long.MAX_VALUE)))
                .toList();
    }

    private static List<String> overlaps(List<Use> uses, Function<Use, String> key) {
        Map<String, Use> longest = new HashMap<>();
        List<String> violations = new ArrayList<>();
        for (Use use : uses.stream().sorted(Comparator.comparingLong(Use::from)).toList()) {
            Use before = longest.get(key.apply(use));
            if (before != null && use.from() < before.to()) {
                violations.add(before + " overlaps " + use);
            }
            if (before == null || use.to() > before.to()) {
                longest.put(key.apply(use), use);
            }
        }
        return violations;
    }
}
