package io.surestate.slurm.format;

import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.slurm.ClusterName;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lists the keys of {@code scontrol show config} that scripts read, with the values that describe this cluster. */
public final class SlurmConfig {

    /** Finished jobs are shown so long on request. It is Slurm's default MinJobAge. */
    public static final Duration FINISHED_AGE_MAX = Duration.ofMinutes(5);

    private SlurmConfig() {}

    public static SortedMap<String, Object> of(ClusterMeta meta, Map<String, String> environment) {
        SortedMap<String, Object> keys = new TreeMap<>();
        keys.put("AccountingStorageType", "accounting_storage/surestate");
        keys.put("ClusterName", ClusterName.of(() -> meta, environment));
        keys.put("DependencyParameters", "(null)");
        keys.put("EnforcePartLimits", "ANY");
        keys.put("InactiveLimit", "0 sec");
        keys.put("JobAcctGatherFrequency", AgentLimits.USAGE_SAMPLE_MILLIS / 1_000);
        keys.put("JobRequeue", 1);
        keys.put("KillWait", seconds(JobLimits.STOP_GRACE_MILLIS_SBATCH));
        keys.put("MaxArraySize", JobLimits.ARRAY_ELEMENTS_MAX);
        keys.put("MaxJobCount", JobLimits.LIVE_JOBS_MAX);
        keys.put("MinJobAge", seconds(FINISHED_AGE_MAX.toMillis()));
        keys.put("OverTimeLimit", "0 min");
        keys.put("PreemptMode", "REQUEUE");
        keys.put(
                "PriorityDecayHalfLife",
                SlurmText.duration(JobFacts.settings(meta).getHalfLifeMillis()));
        keys.put("PriorityType", "priority/surestate");
        keys.put("ProctrackType", "proctrack/surestate");
        keys.put("PropagateResourceLimits", "(null)");
        keys.put("PropagateResourceLimitsExcept", "MEMLOCK");
        keys.put("SchedulerParameters", "enable_user_top");
        keys.put("SchedulerType", "sched/backfill");
        keys.put("SelectType", "select/cons_tres");
        keys.put("SelectTypeParameters", "CR_CORE_MEMORY");
        keys.put("SwitchType", "switch/none");
        return keys;
    }

    private static String seconds(long millis) {
        return millis / 1_000 + " sec";
    }
}
