package io.surestate.statemachine.job;

import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.JobGates;
import io.surestate.api.Terminations;
import io.surestate.api.Words;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ArrayElement;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** An array is a job without tasks that counts its elements. An element is an index in it until it becomes a job of its own. */
public final class JobArrays {
    /** The reason of the placeholder of a queued element. */
    public static final String QUEUED = "queued in its array";

    private static final int UNSUCCESSFUL_LISTED_MAX = 100;
    private static final int CANCELLATIONS_LISTED_MAX = 16;

    private JobArrays() {}

    static Job create(JobEdit edit) {
        IndexSet indices = IndexSet.parse(edit.job().getSpec().getArray().getIndices());
        edit.status().getArrayBuilder().setQueued(indices.toString());
        edit.event(JobEventKind.JOB_EVENT_KIND_SUBMITTED, Words.counted(indices.size(), "element"));
        return edit.commit();
    }

    /** The elements that have no job yet. */
    public static IndexSet queued(Job array) {
        return IndexSet.parse(array.getStatus().getArray().getQueued());
    }

    /** How many more elements may become jobs now. */
    public static int freeSlots(Job array) {
        int room = 2 * JobLimits.ARRAY_ACTIVE_MAX - array.getStatus().getArray().getActive();
        return JobGates.isGated(array) ? 0 : Math.min(ArrayThrottle.free(array), room);
    }

    public static void createElements(StateTransaction txn, Job array, List<Integer> indices) {
        IndexSet all = IndexSet.parse(array.getSpec().getArray().getIndices());
        IndexSet queued = queued(array);
        List<Integer> created = new ArrayList<>();
        ElementIds ids = new ElementIds(txn, array);
        for (int index : indices) {
            Job element = withWaitOf(txn, array, element(array, all, index));
            if (created.size() < freeSlots(array)
                    && queued.contains(index)
                    && SubmitJobHandler.refusal(txn, element).isEmpty()) {
                ids.prepareNext();
                SubmitJobHandler.create(txn, element);
                created.add(index);
            }
        }
        JobEdit edit = new JobEdit(txn, array);
        ArrayStatus.Builder counts = edit.status().getArrayBuilder();
        counts.setActive(counts.getActive() + created.size())
                .setLastIdSum(ids.lastSum())
                .setQueued(queued.minus(IndexSet.of(created.stream().mapToInt(Integer::intValue)))
                        .toString());
        edit.commit();
    }

    /** An element has waited as long as a job that was submitted with its array. Under {@code maxRunning}, it was not eligible. */
    private static Job withWaitOf(StateTransaction txn, Job array, Job.Builder element) {
        if (txn.hasLevel(FeatureLevels.NEXT_ELEMENTS)) {
            element.getElementBuilder().setArrayCreatedMillis(array.getCreatedMillis());
            if (array.getSpec().getArray().getMaxRunning() == 0) {
                element.getStatusBuilder()
                        .setEligibleClusterMillis(array.getStatus().getEligibleClusterMillis());
            }
        }
        return element.build();
    }

    static Job.Builder element(Job array, IndexSet all, int index) {
        JobSpec.Builder spec = array.getSpec().toBuilder().clearArray().clearDependencies();
        array.getStatus()
                .getWaitingFor()
                .getAfterCorrespondingList()
                .forEach(other -> spec.getDependenciesBuilder().addAfterOk(new ElementName(other, index).toString()));
        if (array.getSpec().getDependencies().getSingleton()) {
            spec.getDependenciesBuilder().setSingleton(true);
        }
        if (spec.hasDependencies() && array.getSpec().getDependencies().getKeepPending()) {
            spec.getDependenciesBuilder().setKeepPending(true);
        }
        Job.Builder element = array.hasLogin() ? Job.newBuilder().setLogin(array.getLogin()) : Job.newBuilder();
        ChildJobs.inherit(array, element);
        if (array.getStatus().hasStated()) {
            element.getStatusBuilder().setStated(array.getStatus().getStated());
        }
        if (array.getStatus().getHeldByOperator()) {
            element.getStatusBuilder().setHeldByOperator(true);
        }
        if (array.getStatus().hasOperatorChanges()) {
            element.getStatusBuilder().setOperatorChanges(array.getStatus().getOperatorChanges());
        }
        return element.setName(new ElementName(array.getName(), index).toString())
                .setTenant(array.getTenant())
                .setPrincipal(array.getPrincipal())
                .setSpec(spec)
                .setElement(ArrayElement.newBuilder()
                        .setArrayUid(array.getUid())
                        .setArrayName(array.getName())
                        .setIndex(index)
                        .setCount(all.size())
                        .setMinIndex(all.min())
                        .setMaxIndex(all.max()));
    }

    /** Describes an element that is queued, and so has no job yet. */
    public static Job placeholder(Job array, int index, String reason) {
        return element(array, IndexSet.parse(array.getSpec().getArray().getIndices()), index)
                .setUid(new ElementName(array.getUid(), index).toString())
                .setCreatedMillis(array.getCreatedMillis())
                .setRevision(array.getRevision())
                .setStatus(JobTransition.SUBMIT
                        .applyTo(JobStatus.newBuilder())
                        .setAttempt(1)
                        .setReason(reason))
                .build();
    }

    /** Describes an element that was cancelled before it had a job. */
    public static Job cancelledPlaceholder(ClusterMeta meta, Job array, int index, String reason) {
        Job.Builder element = placeholder(array, index, reason).toBuilder();
        JobTransition.CANCEL.applyTo(element.getStatusBuilder());
        JobTransition.END_CANCELLED.applyTo(element.getStatusBuilder()).setFinishedMillis(array.getCreatedMillis());
        if (meta.getFeatureLevel() >= FeatureLevels.END_CODES) {
            element.getStatusBuilder().setTermination(Terminations.of(EndCode.END_CODE_CANCELLED));
        }
        return element.build();
    }

    /** Cancels one queued element and returns its placeholder. */
    public static Job cancelQueued(StateTransaction txn, Job array, int index) {
        cancel(txn, array, IndexSet.of(IntStream.of(index)));
        return cancelledPlaceholder(txn.state().meta(), array, index, "cancelled");
    }

    /** Cancels all queued elements. */
    public static void cancelQueued(StateTransaction txn, Job array) {
        cancel(txn, array, queued(array));
    }

    /** Cancels some queued elements. */
    public static void cancel(StateTransaction txn, Job array, IndexSet indices) {
        JobEdit edit = new JobEdit(txn, array);
        ArrayStatus.Builder counts = edit.status().getArrayBuilder();
        counts.setQueued(queued(array).minus(indices).toString()).setCancelled(counts.getCancelled() + indices.size());
        listUnsuccessful(counts, indices.stream());
        if (txn.hasLevel(FeatureLevels.ACCOUNTING_TIMES) && indices.size() > 0) {
            listCancellation(txn, counts, indices);
        }
        commit(txn, edit);
    }

    private static void listCancellation(StateTransaction txn, ArrayStatus.Builder counts, IndexSet indices) {
        if (counts.getCancellationsCount() == CANCELLATIONS_LISTED_MAX) {
            counts.removeCancellations(0);
        }
        counts.addCancellationsBuilder()
                .setIndices(indices.toString())
                .setTimeMillis(txn.timestampMillis())
                .setPrincipal(txn.actingPrincipal());
    }

    /** Updates the arrays whose elements started, finished or were held in this transaction. */
    public static void settle(StateTransaction txn) {
        Map<String, JobEdit> edits = new TreeMap<>();
        for (Change change : txn.changes()) {
            if (change instanceof Change.JobFinished finished && finished.job().hasElement()) {
                count(edit(txn, edits, finished.job()).status().getArrayBuilder(), finished.job());
            } else if (change instanceof Change.JobPut put && isFirstToStart(txn, put.job())) {
                edit(txn, edits, put.job())
                        .transition(JobTransition.MIRROR_RUNNING)
                        .setStartedMillis(txn.timestampMillis());
            }
        }
        edits.values().forEach(edit -> commit(txn, edit));
        if (txn.hasLevel(FeatureLevels.ELEMENT_CHANGES)) {
            ArrayThrottle.settle(txn);
        }
        NextElements.settle(txn);
    }

    private static boolean isFirstToStart(StateTransaction txn, Job job) {
        return job.hasElement()
                && job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                && arrayOf(txn, job).getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING;
    }

    private static JobEdit edit(StateTransaction txn, Map<String, JobEdit> edits, Job element) {
        return edits.computeIfAbsent(
                element.getElement().getArrayUid(), uid -> new JobEdit(txn, arrayOf(txn, element)));
    }

    public static Job arrayOf(StateTransaction txn, Job element) {
        return txn.state().job(element.getElement().getArrayUid()).orElseThrow().job();
    }

    private static void count(ArrayStatus.Builder counts, Job element) {
        JobPhase phase = element.getStatus().getPhase();
        counts.setActive(counts.getActive() - 1)
                .setThrottled(counts.getThrottled() - (element.getStatus().getThrottled() ? 1 : 0));
        switch (phase) {
            case JOB_PHASE_SUCCEEDED -> counts.setSucceeded(counts.getSucceeded() + 1);
            case JOB_PHASE_FAILED -> counts.setFailed(counts.getFailed() + 1);
            default -> counts.setCancelled(counts.getCancelled() + 1);
        }
        if (phase != JobPhase.JOB_PHASE_SUCCEEDED) {
            listUnsuccessful(counts, IntStream.of(element.getElement().getIndex()));
        }
    }

    /** Takes back what was counted for a finished element, which is queued again: as a throttled job if it had one. */
    public static void uncount(StateTransaction txn, Job element, boolean hadJob) {
        Job array = arrayOf(txn, element);
        int index = element.getElement().getIndex();
        JobEdit edit = new JobEdit(txn, array);
        ArrayStatus.Builder counts = edit.status().getArrayBuilder();
        switch (element.getStatus().getPhase()) {
            case JOB_PHASE_SUCCEEDED -> counts.setSucceeded(counts.getSucceeded() - 1);
            case JOB_PHASE_FAILED -> counts.setFailed(counts.getFailed() - 1);
            default -> counts.setCancelled(counts.getCancelled() - 1);
        }
        counts.setUnsuccessful(IndexSet.parse(counts.getUnsuccessful())
                .minus(IndexSet.of(IntStream.of(index)))
                .toString());
        if (hadJob) {
            counts.setActive(counts.getActive() + 1).setThrottled(counts.getThrottled() + 1);
        } else {
            counts.setQueued(IndexSet.of(IntStream.concat(queued(array).stream(), IntStream.of(index)))
                    .toString());
        }
        edit.commit();
    }

    private static void listUnsuccessful(ArrayStatus.Builder counts, IntStream more) {
        counts.setUnsuccessful(IndexSet.of(IntStream.concat(IndexSet.parse(counts.getUnsuccessful()).stream(), more)
                        .limit(UNSUCCESSFUL_LISTED_MAX))
                .toString());
    }

    /** Finishes the array with its last element. */
    private static void commit(StateTransaction txn, JobEdit edit) {
        ArrayStatus counts = edit.status().getArray();
        boolean done = counts.getActive() == 0 && counts.getQueued().isEmpty();
        if (done && edit.status().getReason().isEmpty()) {
            edit.status()
                    .setReason("elements: " + counts.getSucceeded() + " succeeded, " + counts.getFailed() + " failed, "
                            + counts.getCancelled() + " cancelled");
        }
        Job array = edit.commit();
        if (done) {
            new GangEnd().finish(txn, txn.state().job(array.getUid()).orElseThrow(), result(txn, array));
        }
    }

    /** Whether the job is an element of an array that needs no further success. */
    static boolean isSuperfluous(StateTransaction txn, Job job) {
        return job.hasElement() && hasDecisiveSuccess(txn, arrayOf(txn, job));
    }

    private static boolean hasDecisiveSuccess(StateTransaction txn, Job array) {
        return txn.hasLevel(FeatureLevels.ARRAY_SUCCEEDS_ON_ANY)
                && array.getSpec().getArray().getSucceedOnAny()
                && array.getStatus().getArray().getSucceeded() > 0;
    }

    private static JobTransition result(StateTransaction txn, Job array) {
        JobStatus status = array.getStatus();
        if (status.getPhase() == JobPhase.JOB_PHASE_CANCELLING) {
            return JobTransition.MIRROR_CANCELLED;
        }
        if (status.getPhase() != JobPhase.JOB_PHASE_FAILING && hasDecisiveSuccess(txn, array)) {
            return JobTransition.MIRROR_SUCCEEDED;
        }
        if (status.getPhase() == JobPhase.JOB_PHASE_FAILING || status.getArray().getFailed() > 0) {
            return JobTransition.MIRROR_FAILED;
        }
        return status.getArray().getCancelled() > 0 ? JobTransition.MIRROR_CANCELLED : JobTransition.MIRROR_SUCCEEDED;
    }
}
