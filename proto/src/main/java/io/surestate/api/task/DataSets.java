package io.surestate.api.task;

import io.surestate.api.Checksums;
import io.surestate.api.Roles;
import io.surestate.api.v1.CheckpointSource;
import io.surestate.api.v1.DataSet;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** Names the data sets of tasks, in the same way on servers and nodes. The state machine uses the ids, so a change needs a feature level. Pure. */
public final class DataSets {
    /** An id has this many hex digits. */
    public static final int ID_CHARS = 32;

    public static final String VARIABLE_PREFIX = "SURESTATE_DATA_";

    private DataSets() {}

    /**
     * Returns the id of a copy. Each submitter has copies of its own, so that nobody gets what another account has read, or has put
     * under the same version.
     */
    private static String id(String tenant, String principal, TaskGroup group, DataSet dataSet) {
        String key = String.join("\0", tenant, principal, group.getUser(), dataSet.getPath(), version(dataSet));
        return HexFormat.of()
                .formatHex(Checksums.sha256().digest(key.getBytes(StandardCharsets.UTF_8)), 0, ID_CHARS / 2);
    }

    private static String version(DataSet dataSet) {
        CheckpointSource source = dataSet.getSource();
        return dataSet.hasSource()
                ? source.getJobUid() + "@" + source.getStep() + "/" + source.getVersion() + "/" + dataSet.getAllTasks()
                : dataSet.getVersion();
    }

    /** Returns the ids of the data sets of all groups of a job. */
    public static List<String> idsOf(Job job) {
        return job.getSpec().getGroupsList().stream()
                .flatMap(group -> idsOf(job, group).stream())
                .distinct()
                .toList();
    }

    /** Returns the ids of the data sets of one group of a job. */
    public static List<String> idsOf(Job job, TaskGroup group) {
        // The desired state of an anonymous job has an empty principal.
        String principal = job.getPrincipal().equals(Roles.ANONYMOUS) ? "" : job.getPrincipal();
        return group.getDataSetsList().stream()
                .map(dataSet -> id(job.getTenant(), principal, group, dataSet))
                .toList();
    }

    /** Returns the ids of a task's data sets, in their order. */
    public static List<String> idsOf(DesiredTask task) {
        return task.getGroup().getDataSetsList().stream()
                .map(dataSet -> id(task.getTenant(), task.getPrincipal(), task.getGroup(), dataSet))
                .toList();
    }

    public static boolean areUsedBy(JobSpec spec) {
        return spec.getGroupsList().stream().anyMatch(group -> group.getDataSetsCount() > 0);
    }

    /** Returns the variable in which a task finds the copy. */
    public static String variable(DataSet dataSet) {
        return VARIABLE_PREFIX + dataSet.getName().toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
