package io.surestate.statemachine.state;

import io.surestate.api.JobClasses;
import io.surestate.api.JobGates;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.statemachine.state.value.Backlog;
import io.surestate.statemachine.state.value.Invariants;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * All live jobs with the indexes that decisions need. Immutable.
 *
 * @param withInputs uids of the jobs that copy the results of others
 * @param backlogs by tenant, of those with pending jobs
 * @param classJobs the jobs that wait or run, by the holder of a class limit
 * @param index serves the filters of lists
 * @param bytes estimated heap of all jobs, without their tasks
 */
record JobTable(
        TreePMap<String, JobEntry> byUid,
        TreePMap<String, String> uidByName,
        TreePSet<PendingJob> pending,
        TreePSet<PendingJob> growing,
        TreePSet<String> withInputs,
        TreePMap<String, Backlog> backlogs,
        TreePMap<String, Long> classJobs,
        JobIndex index,
        int running,
        int stopping,
        int nominated,
        int tasks,
        long bytes) {
    static final JobTable EMPTY = new JobTable(
            TreePMap.empty(),
            TreePMap.empty(),
            TreePSet.empty(),
            TreePSet.empty(),
            TreePSet.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            JobIndex.EMPTY,
            0,
            0,
            0,
            0,
            0);

    Optional<JobEntry> job(String uid) {
        return Optional.ofNullable(byUid.get(uid));
    }

    List<String> tenants(int limit) {
        List<String> tenants = new ArrayList<>();
        String key = uidByName.ceilingKey("");
        while (key != null && tenants.size() < limit) {
            String tenant = key.substring(0, key.indexOf('/'));
            tenants.add(tenant);
            key = uidByName.higherKey(nameKey(tenant, String.valueOf(Character.MAX_VALUE)));
        }
        return tenants;
    }

    Optional<JobEntry> named(String tenant, String name) {
        return Optional.ofNullable(uidByName.get(nameKey(tenant, name))).flatMap(this::job);
    }

    List<JobEntry> elements(Job array) {
        String name = nameKey(array.getTenant(), array.getName());
        return uidByName.subMap(name + "_0", name + "_:").values().stream()
                .map(uid -> job(uid).orElseThrow())
                .toList();
    }

    /** In phase PENDING, schedulable or not. */
    int waiting() {
        return byUid.size() - running - stopping - nominated;
    }

    JobTable with(Job job) {
        return job(job.getUid())
                .map(before -> updating(before, before.with(job)))
                .orElseGet(() -> with(JobEntry.of(job)));
    }

    JobTable with(Task task) {
        JobEntry before = job(task.getJobUid()).orElseThrow();
        return replacing(before, before.with(task));
    }

    /** Adjusts the spare count of the job, if it is still live. */
    JobTable withSpares(String uid, int more) {
        return job(uid).map(before -> replacing(before, before.withSpares(before.spares() + more)))
                .orElse(this);
    }

    /** Adjusts the count of the job's nominations, if it is still live. */
    JobTable withNominations(String uid, int more) {
        return job(uid).map(before -> replacing(before, before.withNominations(before.nominations() + more)))
                .orElse(this);
    }

    /** A job keeps its uid and name, so only the other indexes drop it first. */
    private JobTable updating(JobEntry before, JobEntry entry) {
        return unindexed(before, byUid, uidByName, index)
                .indexed(entry, uidByName, index.updating(before.job(), entry.job()));
    }

    /** The same job with other tasks or spares. */
    private JobTable replacing(JobEntry before, JobEntry entry) {
        TreePSet<PendingJob> more = before.wantsMore() == entry.wantsMore()
                ? growing
                : entry.wantsMore()
                        ? growing.plus(PendingJob.of(entry.job()))
                        : growing.minus(PendingJob.of(entry.job()));
        return new JobTable(
                byUid.plus(entry.job().getUid(), entry),
                uidByName,
                pending,
                more,
                withInputs,
                backlogs,
                classJobs,
                index,
                running,
                stopping,
                nominated,
                tasks,
                bytes);
    }

    JobTable with(JobEntry entry) {
        return with(entry, index.with(entry.job()));
    }

    /** Adds a job, and takes an index that has it already. */
    JobTable with(JobEntry entry, JobIndex terms) {
        Job job = entry.job();
        return indexed(entry, uidByName.plus(nameKey(job.getTenant(), job.getName()), job.getUid()), terms);
    }

    private JobTable indexed(JobEntry entry, TreePMap<String, String> names, JobIndex terms) {
        Job job = entry.job();
        JobPhase phase = job.getStatus().getPhase();
        Invariants.check(!isFinished(phase), "job %s in live state is %s", job.getUid(), phase);
        return new JobTable(
                byUid.plus(job.getUid(), entry),
                names,
                JobGates.isSchedulable(job) ? pending.plus(PendingJob.of(job)) : pending,
                entry.wantsMore() ? growing.plus(PendingJob.of(job)) : growing,
                hasInputs(job) ? withInputs.plus(job.getUid()) : withInputs,
                backlogsPlus(job.getTenant(), Backlog.of(job)),
                classJobsPlus(job, 1),
                terms,
                running + (phase == JobPhase.JOB_PHASE_RUNNING ? 1 : 0),
                stopping + (JobGates.isStopping(phase) ? 1 : 0),
                nominated + (phase == JobPhase.JOB_PHASE_NOMINATED ? 1 : 0),
                tasks + entry.tasks().size(),
                bytes + entry.heapBytes());
    }

    JobTable without(JobEntry entry) {
        Job job = entry.job();
        return unindexed(
                entry,
                byUid.minus(job.getUid()),
                uidByName.minus(nameKey(job.getTenant(), job.getName())),
                index.without(job));
    }

    private JobTable unindexed(
            JobEntry entry, TreePMap<String, JobEntry> jobs, TreePMap<String, String> names, JobIndex terms) {
        Job job = entry.job();
        JobPhase phase = job.getStatus().getPhase();
        return new JobTable(
                jobs,
                names,
                JobGates.isSchedulable(job) ? pending.minus(PendingJob.of(job)) : pending,
                entry.wantsMore() ? growing.minus(PendingJob.of(job)) : growing,
                withInputs.minus(job.getUid()),
                backlogsPlus(job.getTenant(), Backlog.of(job).negated()),
                classJobsPlus(job, -1),
                terms,
                running - (phase == JobPhase.JOB_PHASE_RUNNING ? 1 : 0),
                stopping - (JobGates.isStopping(phase) ? 1 : 0),
                nominated - (phase == JobPhase.JOB_PHASE_NOMINATED ? 1 : 0),
                tasks - entry.tasks().size(),
                bytes - entry.heapBytes());
    }

    private static boolean hasInputs(Job job) {
        return job.getSpec().getGroupsList().stream().anyMatch(group -> group.getInputsCount() > 0);
    }

    private TreePMap<String, Long> classJobsPlus(Job job, int sign) {
        TreePMap<String, Long> counts = classJobs;
        for (String name : JobClasses.of(job.getSpec())) {
            long more = sign * (job.getStatus().hasArray() ? Backlog.of(job).jobs() : 1);
            for (JobClasses.Scope scope : JobClasses.Scope.values()) {
                String holder = scope.holder(name, job);
                long sum = counts.getOrDefault(holder, 0L) + more;
                counts = sum == 0 ? counts.minus(holder) : counts.plus(holder, sum);
            }
        }
        return counts;
    }

    private TreePMap<String, Backlog> backlogsPlus(String tenant, Backlog more) {
        if (more.jobs() == 0) {
            return backlogs;
        }
        Backlog sum = backlogs.getOrDefault(tenant, Backlog.NONE).plus(more);
        return sum.jobs() == 0 ? backlogs.minus(tenant) : backlogs.plus(tenant, sum);
    }

    /** Neither part may hold a slash. */
    private static String nameKey(String tenant, String name) {
        return tenant + "/" + name;
    }

    /** The job has finished and exists only in history. */
    static boolean isFinished(JobPhase phase) {
        return phase == JobPhase.JOB_PHASE_SUCCEEDED
                || phase == JobPhase.JOB_PHASE_FAILED
                || phase == JobPhase.JOB_PHASE_CANCELLED;
    }
}
