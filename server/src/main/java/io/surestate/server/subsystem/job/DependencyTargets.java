package io.surestate.server.subsystem.job;

import io.surestate.api.Dependency;
import io.surestate.api.DependencyKind;
import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.Names;
import io.surestate.api.Purges;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.HistoryMarks;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.batch.JobResolver;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.state.JobEntry;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Refuses dependencies on jobs of which the cluster cannot tell how they ended. It may read the store. */
record DependencyTargets(JobResolver jobs) {
    DependencyTargets(StateView view, String tenant) {
        this(new JobResolver(view, tenant));
    }

    /** Checks the dependencies of a submission or an update. */
    Optional<Refused> refusal(JobSpec spec) {
        return refusal(spec, spec.getDependencies(), jobs::find);
    }

    /** Checks what a finished job still waited for, and so would wait for again after a requeue. */
    Optional<Refused> requeueRefusal(Job job) {
        if (ElementName.parse(job.getUid()).isEmpty()) {
            return refusal(job.getSpec(), job.getStatus().getWaitingFor(), jobs::findPinned);
        }
        // An element that never had a job of its own returns to the queue of its array.
        JobSpec.Builder one = JobSpec.newBuilder();
        one.getArrayBuilder().setIndices(Integer.toString(job.getElement().getIndex()));
        return jobs.find(job.getElement().getArrayUid())
                .flatMap(array -> refusal(one.build(), array.getStatus().getWaitingFor(), jobs::findPinned));
    }

    private Optional<Refused> refusal(JobSpec spec, Dependencies all, Function<String, Optional<Job>> find) {
        for (Dependency one : Dependency.listOf(all)) {
            boolean needsArray = one.kind() == DependencyKind.AFTER_CORRESPONDING;
            Optional<Job> target = find.apply(one.job());
            if (target.isEmpty() || (needsArray && !target.get().getStatus().hasArray())) {
                return Optional.of(notFound(one, needsArray ? "an array" : "a job", target.isEmpty()));
            }
            Optional<String> purged = needsArray
                    ? purgedElement(target.get(), IndexSet.parse(spec.getArray().getIndices()))
                    : purgedElement(target.get());
            if (purged.isPresent()) {
                return Optional.of(notFound(one.on(purged.get()), "a job", true));
            }
        }
        return Optional.empty();
    }

    /** An element without a record is found as one that was cancelled while queued, if its array has such elements. */
    private Optional<String> purgedElement(Job target) {
        return ElementName.parse(target.getUid())
                .flatMap(element -> jobs.find(element.array())
                        .flatMap(array -> purgedElement(array, IndexSet.of(IntStream.of(element.index())))));
    }

    /** Returns one of these elements that has no record, although it may have succeeded. */
    private Optional<String> purgedElement(Job array, IndexSet wanted) {
        if (!Purges.mayInclude(marks(), array.getUid())) {
            return Optional.empty();
        }
        ArrayStatus status = array.getStatus().getArray();
        IndexSet unlisted = IndexSet.parse(array.getSpec().getArray().getIndices())
                .minus(JobArrays.queued(array))
                .minus(IndexSet.parse(status.getUnsuccessful()));
        // The array lists only its first unsuccessful elements, so the count of successes distinguishes the
        // others from purged ones.
        return wanted.stream()
                .filter(index ->
                        unlisted.contains(index) && element(array, index).isEmpty())
                .mapToObj(index -> new ElementName(array.getName(), index).toString())
                .findFirst()
                .filter(name -> successes(array, unlisted) < status.getSucceeded());
    }

    private long successes(Job array, IndexSet indices) {
        return indices.stream()
                .mapToObj(index -> element(array, index))
                .flatMap(Optional::stream)
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED)
                .count();
    }

    /** Returns an element that has a job of its own. */
    private Optional<Job> element(Job array, int index) {
        return jobs.view()
                .state()
                .liveJob(jobs.tenant(), new ElementName(array.getName(), index).toString())
                .map(JobEntry::job)
                .filter(job -> job.getElement().getArrayUid().equals(array.getUid()))
                .or(() -> jobs.view().history().element(array, index));
    }

    private Refused notFound(Dependency one, String expected, boolean isAbsent) {
        return Refused.of(
                ErrorCode.ERROR_CODE_NOT_FOUND,
                Names.message(
                                BatchAdmission.field(one),
                                one.job(),
                                "name or uid of " + expected + " of tenant " + jobs.tenant())
                        + (isAbsent ? Purges.hint(marks(), one.job()) : ""));
    }

    private HistoryMarks marks() {
        return jobs.view().state().meta().getHistoryMarks();
    }
}
