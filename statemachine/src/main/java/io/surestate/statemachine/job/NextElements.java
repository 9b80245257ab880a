package io.surestate.statemachine.job;

import io.surestate.api.GroupSize;
import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobTerm;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Keeps an element of each array in the queue, so that no other job gets the array's turn. It creates elements in the command that
 * opens an array, that places its last pending element, or that frees a place under its {@code maxRunning}. A scheduler therefore ends
 * its plan where elements {@link #follow}. The leader's job controller does the rest a moment later: it serves arrays that depend on
 * corresponding elements or have throttled ones, and those for which memory is short.
 */
public final class NextElements {
    /** This many tasks of an array's elements wait in the queue; a larger gang waits alone. */
    private static final int PENDING_TASKS_MAX = 64;

    private NextElements() {}

    /** Returns how many elements are kept pending. It is as many as are placed, so an array that fits doubles with each plan. */
    public static int window(Job array, long placed) {
        return (int) Math.max(1, Math.min(PENDING_TASKS_MAX / GroupSize.places(array.getSpec()), placed));
    }

    /**
     * Returns whether the job is an element, and a plan that places it leaves its array none that could start but more to create.
     *
     * @param placed accepts the uids of the plan's jobs, this one included
     */
    public static boolean follow(ClusterState state, Job job, Predicate<String> placed, long clusterMillis) {
        return job.hasElement()
                && state.job(job.getElement().getArrayUid())
                        .filter(array -> areDue(state, array.job(), placed, clusterMillis))
                        .isPresent();
    }

    private static boolean areDue(ClusterState state, Job array, Predicate<String> placed, long clusterMillis) {
        return state.meta().getFeatureLevel() >= FeatureLevels.NEXT_ELEMENTS
                && !array.getStatus().getArray().getQueued().isEmpty()
                && !JobTimers.isEnding(array)
                && JobArrays.freeSlots(array) > 0
                && array.getStatus().getWaitingFor().getAfterCorrespondingCount() == 0
                && !hasWaiting(state, array, placed, clusterMillis);
    }

    /** The pending elements are mostly the newest, so the search begins there. */
    private static boolean hasWaiting(ClusterState state, Job array, Predicate<String> placed, long clusterMillis) {
        for (String uid :
                state.jobUids(new JobTerm(JobTerm.Field.ARRAY, array.getUid())).descendingSet()) {
            Job element = state.job(uid).orElseThrow().job();
            if (ArrayThrottle.wantsPlace(element)
                    || (JobGates.isSchedulable(element)
                            && element.getStatus().getNotBeforeMillis() <= clusterMillis
                            && !placed.test(uid))) {
                return true;
            }
        }
        return false;
    }

    /** Returns how many elements at most follow a plan that places the last pending ones of this array. */
    public static int countAfterPlan(Job array) {
        return window(array, ArrayThrottle.used(array));
    }

    /** Creates the elements that follow these jobs, which a plan has placed, except in the arrays for which there is no room. */
    public static void afterPlan(StateTransaction txn, List<String> placed, Collection<String> withoutRoom) {
        Set<String> arrays = new TreeSet<>();
        placed.forEach(uid -> txn.state()
                .job(uid)
                .map(JobEntry::job)
                .filter(Job::hasElement)
                .ifPresent(element -> arrays.add(element.getElement().getArrayUid())));
        withoutRoom.forEach(arrays::remove);
        for (String uid : arrays) {
            Job array = txn.state().job(uid).orElseThrow().job();
            create(txn, array, countAfterPlan(array));
        }
    }

    /** Creates one element where that needs no more memory: an array is charged for its first, or another has just finished. */
    static void settle(StateTransaction txn) {
        Set<String> arrays = new TreeSet<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.JobPut put && put.job().getStatus().hasArray()) {
                arrays.add(put.job().getUid());
            }
        }
        if (arrays.isEmpty()) {
            return;
        }
        Set<String> withFinished = new TreeSet<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.JobFinished finished) {
                withFinished.add(finished.job().getElement().getArrayUid());
            }
        }
        arrays.forEach(uid -> txn.state()
                .job(uid)
                .map(JobEntry::job)
                .filter(array -> array.getStatus().getArray().getActive() == 0
                        || (withFinished.contains(uid)
                                && array.getSpec().getArray().getMaxRunning() > 0))
                .ifPresent(array -> create(txn, array, 1)));
    }

    private static void create(StateTransaction txn, Job array, int count) {
        if (areDue(txn.state(), array, uid -> false, txn.timeMillis())) {
            JobArrays.createElements(
                    txn,
                    array,
                    JobArrays.queued(array).stream().limit(count).boxed().toList());
        }
    }
}
