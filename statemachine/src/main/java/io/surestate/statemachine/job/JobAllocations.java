package io.surestate.statemachine.job;

import io.surestate.api.DeviceCondition;
import io.surestate.api.JobClasses;
import io.surestate.api.Ranges;
import io.surestate.api.TimeLimits;
import io.surestate.api.Words;
import io.surestate.api.node.AttachConditions;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.JobClassLookup;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** Nominates, binds and releases the allocations and spares of a job. */
public final class JobAllocations {
    private JobAllocations() {}

    /** Whether the task of a nomination or a spare could use its devices and pooled amounts on the node. */
    public static boolean hasReadyDevices(StateTransaction txn, NodeEntry node, Allocation allocation) {
        NodeStatus status = node.node().getStatus();
        int level = txn.state().meta().getFeatureLevel();
        if (level >= FeatureLevels.ATTACH_CONDITIONS
                && allocation.getPooledCount() > 0
                && AttachConditions.of(status).isPresent()) {
            return false;
        }
        return status.getConditionsCount() == 0
                || txn.state()
                        .job(allocation.getTask().getJobUid())
                        .flatMap(job -> job.group(allocation.getTask().getGroup()))
                        .flatMap(
                                group -> DeviceCondition.blocking(status, group, FeatureLevels.deviceConditions(level)))
                        .isEmpty();
    }

    /** Makes the job wait for its nominated allocations. One that runs goes on meanwhile. */
    public static void nominate(StateTransaction txn, Job job, List<Allocation> allocations) {
        JobEdit edit = new JobEdit(txn, job);
        if (!runs(job)) {
            edit.transition(JobTransition.NOMINATE).setReason(StoredText.WAITS_FOR_RELEASE.in(txn));
        }
        edit.event(
                JobEventKind.JOB_EVENT_KIND_NOMINATED,
                Words.counted(allocations.size(), StoredText.ALLOCATION.in(txn)) + onNodes(allocations));
        edit.commit();
    }

    /** Records that a plan has nominated missing tasks of a gang that restarts in place. */
    public static void replaced(StateTransaction txn, JobEntry entry, List<Allocation> replacements) {
        JobEdit edit = new JobEdit(txn, entry.job());
        if (entry.wantsToMove()) {
            // The scheduler has either moved the gang or found no room for that.
            edit.status().getRestartBuilder().clearMoveUntilMillis();
        }
        edit.event(
                JobEventKind.JOB_EVENT_KIND_NOMINATED,
                Tasks.cut(Words.counted(replacements.size(), "replacement") + " on "
                        + String.join(
                                ", ",
                                replacements.stream()
                                        .map(Allocation::getNode)
                                        .distinct()
                                        .sorted()
                                        .toList())));
        edit.commit();
    }

    /** Keeps the run time that a plan predicts for a pending job. */
    public static JobEntry recordPrediction(StateTransaction txn, JobEntry entry, long predictedMillis) {
        JobStatus status = entry.job().getStatus();
        if (!txn.hasLevel(FeatureLevels.TENANTS)
                || status.getPhase() != JobPhase.JOB_PHASE_PENDING
                || status.getPredictedRunMillis() == predictedMillis) {
            return entry;
        }
        JobEdit edit = new JobEdit(txn, entry.job());
        edit.status().setPredictedRunMillis(predictedMillis);
        edit.commit();
        return txn.state().job(entry.job().getUid()).orElseThrow();
    }

    /** Starts or grows the job: each allocation (HELD, NOMINATED or new) is BOUND to its task or kept as a spare. */
    public static void bind(StateTransaction txn, JobEntry entry, List<Allocation> allocations) {
        allocations.forEach(allocation -> task(entry, allocation)
                .ifPresentOrElse(task -> bind(txn, task, allocation), () -> keepSpare(txn, allocation)));
        boolean grows = runs(entry.job());
        if (grows) {
            NamedPorts.atJoin(txn, entry, allocations);
        } else {
            NamedPorts.atStart(txn, entry, allocations);
            Seniorities.forget(txn, entry.job().getUid());
        }
        JobEdit edit = new JobEdit(txn, entry.job());
        if (!grows) {
            edit.transition(JobTransition.START);
            if (!entry.state().restartsInPlace()) {
                edit.status().clearInPlaceSinceMillis();
            }
        }
        edit.status().setNotBeforeMillis(0).setReason("").clearTermination();
        String uid = entry.job().getUid();
        edit.status().setMasterPort(grows ? MasterPorts.atJoin(txn, uid) : MasterPorts.atStart(txn, uid));
        if (grows) {
            edit.job().setGeneration(entry.job().getGeneration() + 1);
        } else if (txn.hasLevel(FeatureLevels.BATCH_JOBS)) {
            fitDeadline(txn, edit);
            long limit = edit.job().getSpec().getTimeLimitMillis();
            edit.status()
                    .clearSchedulerReason()
                    .clearTurn()
                    .setExpiresMillis(limit == 0 ? 0 : txn.timeMillis() + limit);
            if (txn.hasLevel(FeatureLevels.TENANTS)) {
                edit.status().setAllocatedMillis(txn.timestampMillis());
            }
            if (txn.hasLevel(FeatureLevels.PROGRAM_TIME)) {
                edit.status().setAllocatedClusterMillis(txn.timeMillis());
            }
        }
        edit.event(
                grows ? JobEventKind.JOB_EVENT_KIND_GREW : JobEventKind.JOB_EVENT_KIND_ALLOCATED,
                describe(txn, entry, allocations));
        edit.commit();
    }

    /** Lowers the time limit of a job that is about to be placed, as its plan asks. */
    public static JobEntry lowerTimeLimit(StateTransaction txn, JobEntry entry, long millis) {
        JobEdit edit = new JobEdit(txn, entry.job());
        lowerTimeLimit(edit, millis, "to start earlier");
        return LiveJobs.entry(txn, edit.commit());
    }

    /** Moves a job that is about to be placed to another of its partitions, unless it cannot start there. */
    public static Optional<JobEntry> choosePartition(StateTransaction txn, JobEntry entry, String partition) {
        return JobClasses.alternatives(entry.job(), JobClassLookup.all(txn.state())).stream()
                .filter(moved -> moved.getSpec().getJobClass().equals(partition))
                .findFirst()
                .map(moved -> {
                    JobEdit edit = new JobEdit(txn, moved);
                    edit.event(
                            JobEventKind.JOB_EVENT_KIND_UPDATED, "class changed to " + partition + " to start earlier");
                    return LiveJobs.entry(txn, edit.commit());
                });
    }

    private static void fitDeadline(StateTransaction txn, JobEdit edit) {
        JobSpec spec = edit.job().getSpec();
        long limit = TimeLimits.within(spec, spec.getDeadlineMillis() - txn.timestampMillis());
        if (txn.hasLevel(FeatureLevels.MIN_TIME_LIMIT)
                && spec.getDeadlineMillis() != 0
                && limit != spec.getTimeLimitMillis()) {
            lowerTimeLimit(edit, limit, "to meet the deadline");
        }
    }

    private static void lowerTimeLimit(JobEdit edit, long millis, String purpose) {
        edit.job().getSpecBuilder().setTimeLimitMillis(millis);
        edit.event(
                JobEventKind.JOB_EVENT_KIND_UPDATED, "timeLimit lowered to " + Ranges.describe(millis) + " " + purpose);
    }

    static boolean runs(Job job) {
        return job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
    }

    private static Optional<Task> task(JobEntry entry, Allocation allocation) {
        return entry.task(allocation.getTask().getGroup(), allocation.getTask().getIndex());
    }

    private static void bind(StateTransaction txn, Task task, Allocation allocation) {
        if (allocation.getState() != AllocationState.ALLOCATION_STATE_BOUND) {
            txn.move(allocation, AllocationState.ALLOCATION_STATE_BOUND, "");
        }
        Tasks.allocate(txn, task, allocation);
    }

    private static void keepSpare(StateTransaction txn, Allocation allocation) {
        txn.put(allocation.toBuilder()
                .setState(AllocationState.ALLOCATION_STATE_HELD)
                .clearHold()
                .setChangedMillis(txn.wallMillis()));
    }

    private static String describe(StateTransaction txn, JobEntry entry, List<Allocation> allocations) {
        long tasks = allocations.stream()
                .filter(allocation -> task(entry, allocation).isPresent())
                .count();
        long spares = allocations.size() - tasks;
        String kept = Words.counted(spares, StoredText.SPARE.in(txn));
        return tasks == 0
                ? kept + onNodes(allocations)
                : Words.counted(tasks, "task") + onNodes(allocations) + (spares == 0 ? "" : ", with " + kept);
    }

    /** Releases all spares of the job. */
    static void releaseSpares(StateTransaction txn, String uid, String reason) {
        for (Allocation spare : txn.state().sparesOf(uid)) {
            txn.release(spare, reason);
        }
    }

    /** Withdraws the nomination and requeues the job, at once or when this attempt's tasks have ended. A job that runs only does not grow. */
    public static void withdraw(StateTransaction txn, String uid, String reason) {
        release(txn, uid, reason);
        JobEntry entry = txn.state().job(uid).orElseThrow();
        JobEdit edit = new JobEdit(txn, entry.job());
        boolean hasIndependent = entry.state().restartsInPlace()
                && entry.independentTasks().stream().anyMatch(task -> task.getState() != TaskState.TASK_STATE_PENDING);
        if (JobTransition.WITHDRAW.isAllowedFor(entry.job()) && !hasIndependent) {
            releaseSpares(txn, uid, reason);
            Seniorities.forget(txn, uid);
            edit.transition(JobTransition.WITHDRAW).setReason("");
        } else if (JobTransition.DROP_ALLOCATIONS.isAllowedFor(entry.job())) {
            edit.transition(JobTransition.DROP_ALLOCATIONS);
        }
        edit.event(JobEventKind.JOB_EVENT_KIND_WITHDRAWN, Tasks.cut(reason));
        edit.commit();
        if (hasIndependent) {
            Gang.stop(txn, uid, reason);
            JobEntry stopping = txn.state().job(uid).orElseThrow();
            if (entry.state() == JobState.NOMINATED_IN_PLACE && stopping.allFinal()) {
                new GangEnd().nextAttempt(txn, stopping, 0);
            }
        }
    }

    /** Releases the allocations without changing the job. */
    public static void release(StateTransaction txn, String uid, String reason) {
        for (Allocation nominated : txn.state().nominatedFor(uid)) {
            txn.release(nominated, reason);
        }
    }

    private static String onNodes(List<Allocation> allocations) {
        TreeSet<String> nodes = new TreeSet<>();
        allocations.forEach(allocation -> nodes.add(allocation.getNode()));
        return " on " + Words.counted(nodes.size(), "node");
    }
}
