package io.surestate.statemachine.job;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.JobTerm;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Holds the rules for the jobs that another job has submitted. None goes on once the result of its parent is decided. */
public final class ChildJobs {
    private ChildJobs() {}

    /** Copies a job's parent, and the credential with which it submits children itself. */
    static void inherit(Job from, Job.Builder to) {
        if (from.hasParent()) {
            to.setParent(from.getParent());
        }
        if (from.hasCredential()) {
            to.setCredential(from.getCredential());
        }
    }

    /** Returns why a child cannot become live. An element has the place of its array. */
    static Optional<Outcome> refusal(StateTransaction txn, Job job) {
        if (!job.hasParent() || !txn.hasLevel(FeatureLevels.CHILD_JOBS)) {
            return Optional.empty();
        }
        String uid = job.getParent().getUid();
        Optional<Job> parent = goingOn(txn.state(), uid);
        if (parent.isEmpty()) {
            return Optional.of(Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "parent",
                    job.getParent().getName(),
                    "a job that has not ended"));
        }
        int most = parent.get().getSpec().getMaxChildren();
        // Clients would repeat RESOURCE_EXHAUSTED at once, although a child may run for hours.
        return job.hasElement() || children(txn.state(), uid).size() < most
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "live children: " + (most + 1) + " with this one (expected: at most " + most
                                + ", the maxChildren of " + parent.get().getName() + "; wait for one, or cancel it)"));
    }

    /** Returns the children, each array before its elements, that go on although this transaction leaves them without a parent. */
    public static List<Job> orphans(StateTransaction txn) {
        if (!txn.hasLevel(FeatureLevels.CHILD_JOBS)) {
            return List.of();
        }
        Set<String> parents = new TreeSet<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.JobPut put) {
                addParent(put.job(), parents);
            } else if (change instanceof Change.JobFinished finished) {
                addParent(finished.job(), parents);
            }
        }
        ClusterState state = txn.state();
        return parents.stream()
                .filter(uid -> goingOn(state, uid).isEmpty())
                .flatMap(uid -> children(state, uid).stream())
                .flatMap(uid -> state.job(uid).stream())
                .flatMap(child -> Stream.concat(Stream.of(child), state.elements(child.job()).stream()))
                .map(JobEntry::job)
                .filter(job -> job.hasParent() && !JobTimers.isEnding(job))
                .toList();
    }

    /** A child that was ending when its parent ended may be requeued later. */
    private static void addParent(Job changed, Set<String> parents) {
        if (changed.getSpec().getMaxChildren() > 0) {
            parents.add(changed.getUid());
        } else if (changed.hasParent()
                && !JobTimers.isEnding(changed)
                && changed.getStatus().getFinishedMillis() == 0) {
            parents.add(changed.getParent().getUid());
        }
    }

    private static Optional<Job> goingOn(ClusterState state, String uid) {
        return state.job(uid).map(JobEntry::job).filter(job -> !JobTimers.isEnding(job));
    }

    private static Set<String> children(ClusterState state, String uid) {
        return state.jobUids(new JobTerm(JobTerm.Field.PARENT, uid));
    }
}
