package io.surestate.scheduler.classify;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.learning.JobKind;

/**
 * The size of a job.
 *
 * @param processes the number of its tasks, or for a job of sbatch those that srun starts
 * @param millicores the CPU of its largest task
 */
record JobShape(boolean accelerated, long processes, long millicores) {
    static JobShape of(JobSpec spec) {
        boolean accelerated = false;
        long tasks = 0;
        long millicores = 0;
        for (TaskGroup group : spec.getGroupsList()) {
            accelerated |= group.getResources().getDevicesCount() > 0;
            tasks += group.getCount();
            millicores = Math.max(millicores, group.getResources().getCpuMillicores());
        }
        long slurmTasks = JobKind.value(spec.getAnnotationsList(), "slurm/ntasks")
                .filter(text -> !text.isEmpty() && text.length() < 10)
                .filter(text -> text.chars().allMatch(digit -> digit >= '0' && digit <= '9'))
                .map(Long::parseLong)
                .orElse(0L);
        return new JobShape(accelerated, Math.max(tasks, slurmTasks), millicores);
    }
}
