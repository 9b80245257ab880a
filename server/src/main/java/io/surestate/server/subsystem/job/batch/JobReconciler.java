package io.surestate.server.subsystem.job.batch;

import io.surestate.api.Dependency;
import io.surestate.api.IndexSet;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.log.v1.JobReconciliation;
import io.surestate.scheduler.jobclass.LateSizeCheck;
import io.surestate.server.api.request.ObjectShares;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.job.ArrayThrottle;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.job.NextElements;
import io.surestate.statemachine.state.Footprint;
import io.surestate.statemachine.state.FootprintTable;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.HeapSize;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Works out what has to change about live jobs at one revision. May read the store. Single use. */
final class JobReconciler {

    /** Elements of one array that get a place in one command. */
    private static final int ADMITTED_MAX = 256;

    private static final long SIZE_CHECK_MILLIS = 5_000;

    private final Map<String, Long> wakeUps = new HashMap<>();
    private final StateView view;
    private final LateSizeCheck sizes;
    private final long nowMillis;
    private long freeBytes;

    /** @param stateBytesMax beyond this, an array has only one live element at a time */
    JobReconciler(StateView view, long nowMillis, long stateBytesMax) {
        this.view = view;
        this.sizes = new LateSizeCheck(view.state());
        this.nowMillis = nowMillis;
        this.freeBytes = stateBytesMax - view.state().heapBytes();
    }

    /** Empty if nothing has to change. */
    Optional<JobReconciliation> reconcile(Job job) {
        if (JobTimers.isEnding(job)) {
            return Optional.empty();
        }
        JobReconciliation.Builder found = JobReconciliation.newBuilder();
        boolean resolved = checkDependencies(job, found);
        if (job.getStatus().getSizeUnchecked()) {
            checkSize(job, found);
        }
        if (job.getStatus().hasArray()) {
            nextElements(job).forEach(found::addCreateElements);
        }
        boolean due = JobTimers.of(job, view.state().meta()).earliest() <= nowMillis;
        return due || resolved || found.hasSizeRefusal() || found.getCreateElementsCount() > 0
                ? Optional.of(found.setJobUid(job.getUid()).build())
                : Optional.empty();
    }

    /** When to look at each of these jobs again, by uid and in cluster time: the delay of a dependency then ends, or a pool may have booted. */
    Map<String, Long> wakeUps() {
        return Map.copyOf(wakeUps);
    }

    /** A job that has started needs no check, and the refusal of an array waits for its running elements. */
    private void checkSize(Job job, JobReconciliation.Builder found) {
        Optional<String> refusal = Optional.of("");
        if (JobTimers.hasYetToStart(job)) {
            refusal = sizes.awaitsHardware(job)
                    ? Optional.empty()
                    : Optional.of(sizes.refusal(job).orElse(""));
        }
        refusal.filter(text -> text.isEmpty()
                        || view.state().elements(job).stream()
                                .map(JobEntry::job)
                                .allMatch(JobTimers::hasYetToStart))
                .ifPresentOrElse(
                        text -> found.setGeneration(job.getGeneration()).setSizeRefusal(text),
                        () -> wakeUps.merge(job.getUid(), nowMillis + SIZE_CHECK_MILLIS, Math::min));
    }

    /** Returns whether apply has to act on the findings. */
    private boolean checkDependencies(Job job, JobReconciliation.Builder found) {
        if (!job.getStatus().hasWaitingFor()) {
            return false;
        }
        DependencyCheck check = DependencyCheck.of(view, job, nowMillis);
        check.dueMillis().ifPresent(due -> wakeUps.put(job.getUid(), due));
        found.setGeneration(job.getGeneration());
        if (!check.satisfied().isEmpty()) {
            found.setSatisfied(Dependency.toMessage(check.satisfied()));
        }
        found.setUnsatisfiable(check.problem());
        if (!job.getSpec().getDependencies().getKeepPending()) {
            return found.hasSatisfied() || !check.never().isEmpty();
        }
        if (!check.never().isEmpty()) {
            found.setNeverSatisfied(Dependency.toMessage(check.never()));
        }
        return found.hasSatisfied()
                || !found.getNeverSatisfied().equals(job.getStatus().getNeverSatisfied());
    }

    /** The elements that get the free places: throttled and queued ones alike, by priority and then by index. */
    private IntStream nextElements(Job array) {
        List<Job> live =
                view.state().elements(array).stream().map(JobEntry::job).toList();
        Map<Integer, Integer> priorities = new TreeMap<>();
        live.stream()
                .filter(ArrayThrottle::wantsPlace)
                .forEach(job -> priorities.put(
                        job.getElement().getIndex(), job.getSpec().getPriority()));
        if (!array.getStatus().getArray().getQueued().isEmpty()) {
            nextQueued(array, live)
                    .forEach(index -> priorities.put(index, array.getSpec().getPriority()));
        }
        return priorities.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(Math.max(0, Math.min(ADMITTED_MAX, ArrayThrottle.free(array))))
                .mapToInt(Map.Entry::getKey);
    }

    /** Keeps as many elements pending as run: a waiting array costs one more job, and one that fits doubles with each pass. */
    private IntStream nextQueued(Job array, List<Job> live) {
        long pending = live.stream()
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                        && !job.getSpec().getHeld()
                        && !job.getStatus().getThrottled()
                        && job.getStatus().getNotBeforeMillis() <= nowMillis)
                .count();
        long window = NextElements.window(array, ArrayThrottle.used(array) - pending);
        long bytes = HeapSize.ofSubmitted(array);
        long affordable = Math.max(live.isEmpty() ? 1 : 0, exceedsShare(array) ? 0 : freeBytes / bytes);
        long count = Math.min(Math.min(window - pending, JobArrays.freeSlots(array)), affordable);
        if (count <= 0) {
            return IntStream.empty();
        }
        freeBytes -= count * bytes;
        return unblocked(array).stream().limit(count);
    }

    private boolean exceedsShare(Job array) {
        FootprintTable footprints = view.state().footprints();
        String owner = array.getPrincipal();
        return ObjectShares.refusal(
                        view.state().meta(),
                        owner,
                        footprints.total(),
                        footprints.of(owner),
                        Footprint.ofSubmitted(array))
                .isPresent();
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
