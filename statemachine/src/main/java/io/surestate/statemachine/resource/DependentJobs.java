package io.surestate.statemachine.resource;

import io.surestate.api.NameLists;
import io.surestate.api.Words;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the live jobs that use an object. An array stands for its elements. */
final class DependentJobs {
    private DependentJobs() {}

    /** The names of the jobs that use it. */
    static List<String> live(ClusterState state, Predicate<Job> uses) {
        return state.jobs().stream()
                .map(JobEntry::job)
                .filter(job -> !JobTimers.isEnding(job) && uses.test(job))
                .map(job -> job.hasElement() ? job.getElement().getArrayName() : job.getName())
                .distinct()
                .toList();
    }

    /** The problem with deleting an object that jobs still wait for, at the levels that refuse that. */
    static Optional<String> deletionProblem(ClusterState state, Predicate<Job> uses) {
        if (state.meta().getFeatureLevel() < FeatureLevels.DELETION_GUARDS) {
            return Optional.empty();
        }
        List<String> names = live(state, uses.and(DependentJobs::waits));
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("is named by " + Words.counted(names.size(), "waiting job") + ": " + NameLists.of(names)
                        + " (expected: cancel them, or wait until they have started)");
    }

    /** @param effect what the deletion means for the jobs */
    static Optional<String> warning(ClusterState state, String object, Predicate<Job> uses, String effect) {
        List<String> names = live(state, uses);
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(object + " has " + Words.counted(names.size(), "live job") + " (" + NameLists.of(names)
                        + "): " + effect);
    }

    private static boolean waits(Job job) {
        JobStatus status = job.getStatus();
        return status.hasArray()
                ? !status.getArray().getQueued().isEmpty()
                : status.getPhase() != JobPhase.JOB_PHASE_RUNNING;
    }
}
