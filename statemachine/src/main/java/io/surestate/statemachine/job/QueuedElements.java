package io.surestate.statemachine.job;

import io.surestate.api.Dependency;
import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Changes an element that is still queued in its array. For that it becomes a job, which waits for all that its array waits for. */
public final class QueuedElements {
    private QueuedElements() {}

    /** The element stays queued if the decision refuses or changes nothing. */
    static Outcome change(
            StateTransaction txn, Job array, int index, BiFunction<StateTransaction, Job, Outcome> decision) {
        Job request = JobArrays.element(
                        array, IndexSet.parse(array.getSpec().getArray().getIndices()), index)
                .build();
        Optional<Outcome> refusal = SubmitJobHandler.refusal(txn, request).or(() -> tooMany(array));
        if (refusal.isPresent()) {
            return refusal.get();
        }
        StateTransaction branch = txn.branch();
        Job element = create(branch, array, request);
        Outcome outcome = decision.apply(branch, element);
        if (outcome.hasRejected()) {
            return outcome;
        }
        if (outcome.getJob().getGeneration() == element.getGeneration()) {
            return Outcomes.job(JobArrays.placeholder(array, index, JobArrays.QUEUED));
        }
        txn.take(branch);
        return outcome;
    }

    private static Optional<Outcome> tooMany(Job array) {
        return array.getStatus().getArray().getThrottled() < JobLimits.ARRAY_ACTIVE_MAX
                ? Optional.empty()
                : Optional.of(LiveJobs.illegal(
                        array,
                        "fewer than " + JobLimits.ARRAY_ACTIVE_MAX
                                + " waiting elements that were changed alone; change the whole array instead"));
    }

    private static Job create(StateTransaction txn, Job array, Job request) {
        int index = request.getElement().getIndex();
        JobEdit element = new JobEdit(txn, SubmitJobHandler.create(txn, request));
        if (array.getSpec().hasDependencies()) {
            element.job()
                    .getSpecBuilder()
                    .setDependencies(forElement(array.getSpec().getDependencies(), index));
        }
        element.waitFor(Dependency.listOf(forElement(array.getStatus().getWaitingFor(), index)));
        element.status().setThrottled(true);
        JobEdit parent = new JobEdit(txn, array);
        ArrayStatus.Builder counts = parent.status().getArrayBuilder();
        counts.setActive(counts.getActive() + 1)
                .setThrottled(counts.getThrottled() + 1)
                .setQueued(JobArrays.queued(array)
                        .minus(IndexSet.of(IntStream.of(index)))
                        .toString());
        parent.commit();
        return element.commit();
    }

    /** What the dependencies of an array mean for one of its elements. */
    public static Dependencies forElement(Dependencies ofArray, int index) {
        Dependencies.Builder own = ofArray.toBuilder().clearAfterCorresponding();
        ofArray.getAfterCorrespondingList().forEach(other -> own.addAfterOk(new ElementName(other, index).toString()));
        return own.build();
    }
}
