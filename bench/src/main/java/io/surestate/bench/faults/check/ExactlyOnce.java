package io.surestate.bench.faults.check;

import io.surestate.bench.faults.history.Event.AllocationChange;
import io.surestate.bench.faults.history.Event.Answer;
import io.surestate.bench.faults.history.Event.Repeated;
import io.surestate.bench.faults.history.Event.StoredJob;
import io.surestate.bench.faults.history.Event.TaskRun;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.history.History;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A request takes effect once, or never if it was refused, and keeps its answer. An attempt of a task starts once. */
final class ExactlyOnce {
    private ExactlyOnce() {}

    static List<String> check(History history) {
        Map<String, Answer> answers = new HashMap<>();
        history.all(Write.class).stream()
                .filter(write ->
                        write.operation().createsJob() || write.operation().createsAllocation())
                .forEach(write -> answers.put(write.name(), write.answer()));
        List<String> violations = new ArrayList<>();
        created(history).forEach((id, name) -> {
            Answer answer = answers.get(name);
            if (answer == null || !answer.id().equals(id)) {
                violations.add(name + " exists as " + id + ", but its request was answered with " + answer);
            }
        });
        for (Repeated again : history.all(Repeated.class)) {
            if (!again.answer().equals(answers.get(again.name()))) {
                violations.add(again.name() + " got " + answers.get(again.name()) + ", then " + again.answer());
            }
        }
        Set<String> started = new HashSet<>();
        for (TaskRun run : history.all(TaskRun.class)) {
            if (!started.add(run.job() + "/" + run.attempt())) {
                violations.add("attempt " + run.attempt() + " of " + run.job() + " started twice");
            }
        }
        return violations;
    }

    /** The names of all jobs and named allocations, by id. */
    private static Map<String, String> created(History history) {
        Map<String, String> names = new TreeMap<>();
        history.all(StoredJob.class).forEach(job -> names.put(job.id(), job.name()));
        history.all(AllocationChange.class).stream()
                .filter(change -> !change.name().isEmpty())
                .forEach(change -> names.put(change.id(), change.name()));
        return names;
    }
}
