package io.surestate.server.subsystem.prediction;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.scheduler.learning.JobModel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** What some models have yet to learn from finished jobs, which may be added in any order. Not thread-safe. */
final class Observations {
    private static final Comparator<Pending> FINISH_ORDER =
            Comparator.comparingLong(Pending::revision).thenComparing(Pending::uid);

    private final List<JobModel<?>> models;
    private final List<Pending> pending = new ArrayList<>();

    private record Pending(long revision, String uid, Runnable learn) {}

    Observations(List<JobModel<?>> models) {
        this.models = models;
    }

    void add(Job finished, List<Task> tasks) {
        List<Task> last = tasks.stream()
                .filter(task -> task.getAttempt() == finished.getStatus().getAttempt())
                .toList();
        models.forEach(model -> add(model, finished, last));
    }

    private <O> void add(JobModel<O> model, Job finished, List<Task> tasks) {
        model.observe(finished, tasks)
                .ifPresent(seen ->
                        pending.add(new Pending(finished.getRevision(), finished.getUid(), () -> model.learn(seen))));
    }

    /** Lets the models learn, in the order in which the jobs finished. */
    void flush() {
        pending.sort(FINISH_ORDER);
        pending.forEach(next -> next.learn().run());
        pending.clear();
    }
}
