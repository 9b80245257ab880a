package io.surestate.server.subsystem.job.batch;

import io.surestate.api.Dependency;
import io.surestate.api.DependencyKind;
import io.surestate.api.GroupSize;
import io.surestate.api.IndexSet;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.log.v1.JobReconciliation;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.state.HeapSize;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Works out what has to change about live jobs at one revision. May read the store. Single use. */
final class JobReconciler {
    /** Tasks of an array's elements that wait in the queue; a larger gang waits alone. */
    private static final int PENDING_TASKS_MAX = 64;

    private final StateView view;
    private final long nowMillis;
    private long freeBytes;

    /** @param stateBytesMax beyond this, an array has only one live element at a time */
    JobReconciler(StateView view, long nowMillis, long stateBytesMax) {
        this.view = view;
        this.nowMillis = nowMillis;
        this.freeBytes = stateBytesMax - view.state().heapBytes();
    }

    /** Empty if nothing has to change. */
    Optional<JobReconciliation> reconcile(Job job) {
        if (JobTimers.isEnding(job)) {
            return Optional.empty();
        }
        JobReconciliation.Builder found = JobReconciliation.newBuilder();
        checkDependencies(job, found);
        if (!job.getStatus().getArray().getQueued().isEmpty()) {
            nextElements(job).forEach(found::addCreateElements);
        }
        boolean due = JobTimers.of(job, view.state().meta()).earliest() <= nowMillis;
        return due || !found.build().equals(JobReconciliation.getDefaultInstance())
                ? Optional.of(found.setJobUid(job.getUid()).build())
                : Optional.empty();
    }

    private void checkDependencies(Job job, JobReconciliation.Builder found) {
        JobResolver jobs = new JobResolver(view, job.getTenant());
        List<Dependency> satisfied = new ArrayList<>();
        for (Dependency one : Dependency.listOf(job.getStatus().getWaitingFor())) {
            if (one.kind() == DependencyKind.AFTER_CORRESPONDING) {
                continue;
            }
            Optional<Job> target = jobs.findPinned(one.job());
            if (target.isEmpty()) {
                found.setUnsatisfiable("dependency never satisfied: " + one + ", which does not exist");
            } else if (isSatisfied(one.kind(), target.get().getStatus())) {
                satisfied.add(one);
            } else if (target.get().getStatus().getFinishedMillis() != 0) {
                found.setUnsatisfiable("dependency never satisfied: "
                        + new Dependency(one.kind(), target.get().getName()) + ", which ended as "
                        + target.get().getStatus().getPhase().name().replace("JOB_PHASE_", ""));
            }
        }
        if (!satisfied.isEmpty()) {
            found.setSatisfied(Dependency.toMessage(satisfied));
        }
    }

    private static boolean isSatisfied(DependencyKind kind, JobStatus target) {
        boolean finished = target.getFinishedMillis() != 0;
        boolean succeeded = target.getPhase() == JobPhase.JOB_PHASE_SUCCEEDED;
        return switch (kind) {
            case AFTER -> finished || target.getStartedMillis() != 0;
            case AFTER_OK, AFTER_CORRESPONDING -> succeeded;
            case AFTER_ANY -> finished;
            case AFTER_NOT_OK -> finished && !succeeded;
        };
    }

    /** Keeps as many elements pending as run: a waiting array costs one more job, and one that fits doubles with each pass. */
    private IntStream nextElements(Job array) {
        List<JobEntry> live = view.state().elements(array);
        long pending = live.stream()
                .map(JobEntry::job)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                        && !job.getSpec().getHeld()
                        && job.getStatus().getNotBeforeMillis() <= nowMillis)
                .count();
        int tasks = GroupSize.places(array.getSpec());
        long window = Math.max(1, Math.min(PENDING_TASKS_MAX / tasks, live.size() - pending));
        long bytes = HeapSize.ofSubmitted(array);
        long affordable = Math.max(live.isEmpty() ? 1 : 0, freeBytes / bytes);
        long count = Math.min(Math.min(window - pending, JobArrays.freeSlots(array)), affordable);
        if (count <= 0) {
            return IntStream.empty();
        }
        freeBytes -= count * bytes;
        return unblocked(array).stream().limit(count);
    }

    /** The queued elements whose corresponding elements in other arrays have finished. */
    private IndexSet unblocked(Job array) {
        IndexSet ready = JobArrays.queued(array);
        for (String uid : array.getStatus().getWaitingFor().getAfterCorrespondingList()) {
            Optional<Job> other = view.state().job(uid).map(JobEntry::job);
            if (other.isPresent()) {
                ready = ready.minus(JobArrays.queued(other.get()))
                        .minus(IndexSet.of(view.state().elements(other.get()).stream()
                                .mapToInt(entry -> entry.job().getElement().getIndex())));
            }
        }
        return ready;
    }
}
