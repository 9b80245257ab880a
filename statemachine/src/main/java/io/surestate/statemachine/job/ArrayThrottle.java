package io.surestate.statemachine.job;

import io.surestate.api.ElementName;
import io.surestate.api.JobGates;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.JobEntry;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the places among the elements that an array lets run. A live element has one unless it is {@code throttled}. Apply takes
 * places away, and the leader's job controller gives them.
 */
public final class ArrayThrottle {
    private ArrayThrottle() {}

    /** The number of elements that have a place. */
    public static int used(Job array) {
        ArrayStatus counts = array.getStatus().getArray();
        return counts.getActive() - counts.getThrottled();
    }

    /** How many more elements may get a place; negative after the limit was lowered. */
    public static int free(Job array) {
        int limit = array.getSpec().getArray().getMaxRunning();
        return Math.min(limit == 0 ? Integer.MAX_VALUE : limit, JobLimits.ARRAY_ACTIVE_MAX) - used(array);
    }

    /** Whether the element waits for nothing but a place. */
    public static boolean wantsPlace(Job element) {
        return element.getStatus().getThrottled()
                && element.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                && !JobGates.hasOwnGate(element);
    }

    /** Gives places to those of these elements that want one, while there are any. */
    public static void admit(StateTransaction txn, Job array, List<Integer> indices) {
        for (int index : indices) {
            txn.state()
                    .liveJob(array.getTenant(), new ElementName(array.getName(), index).toString())
                    .map(JobEntry::job)
                    .filter(element -> wantsPlace(element) && free(JobArrays.arrayOf(txn, element)) > 0)
                    .ifPresent(element -> setThrottled(txn, element, false));
        }
    }

    /** Takes the place of a pending element that will not start soon. Any other job stays as it is. */
    public static void takePlace(StateTransaction txn, Job job) {
        if (canLosePlace(job)) {
            setThrottled(txn, job, true);
        }
    }

    /** After the limit was lowered: the youngest pending elements lose their places. */
    public static void enforce(StateTransaction txn, Job array) {
        txn.state().elements(array).stream()
                .map(JobEntry::job)
                .filter(ArrayThrottle::canLosePlace)
                .sorted(Comparator.comparing(Job::getUid).reversed())
                .limit(Math.max(0, -free(array)))
                .forEach(element -> setThrottled(txn, element, true));
    }

    /** Takes the places of the pending elements that have changed in this transaction, if they cannot use them or exceed the limit. */
    static void settle(StateTransaction txn) {
        Set<String> changed = new TreeSet<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.JobPut put && canLosePlace(put.job())) {
                changed.add(put.job().getUid());
            }
        }
        changed.forEach(uid -> txn.state()
                .job(uid)
                .map(JobEntry::job)
                .filter(element -> isBlocked(element) || free(JobArrays.arrayOf(txn, element)) < 0)
                .ifPresent(element -> takePlace(txn, element)));
    }

    /** An open dependency alone does not count: a new element has that on its corresponding element, which has already ended. */
    private static boolean isBlocked(Job element) {
        return element.getSpec().getHeld()
                || element.getStatus().getDeferred()
                || element.getStatus().hasNeverSatisfied();
    }

    /** The copy of an element in another region could start without a place here. */
    private static boolean canLosePlace(Job job) {
        return job.hasElement()
                && job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                && !job.getStatus().getThrottled()
                && !JobGates.isRemote(job);
    }

    private static void setThrottled(StateTransaction txn, Job element, boolean throttled) {
        JobEdit parent = new JobEdit(txn, JobArrays.arrayOf(txn, element));
        ArrayStatus.Builder counts = parent.status().getArrayBuilder();
        counts.setThrottled(counts.getThrottled() + (throttled ? 1 : -1));
        parent.commit();
        JobEdit edit = new JobEdit(txn, element);
        edit.status().setThrottled(throttled);
        edit.commit();
    }
}
