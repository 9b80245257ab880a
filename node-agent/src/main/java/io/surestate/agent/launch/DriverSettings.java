package io.surestate.agent.launch;

import io.surestate.agent.checkpoint.CheckpointDirectory;
import io.surestate.agent.device.MpsDaemon;
import io.surestate.agent.files.SharedFileSystems;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.PortRange;
import io.surestate.api.v1.CheckpointSource;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TaskRef;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The directories, accounts and isolation with which this node runs tasks.
 *
 * @param tasksDir one directory per allocation
 * @param scriptsDir where the launcher's script is put
 * @param checkpointDir where jobs publish that name no directory of their own
 * @param nodeId part of each task's token
 * @param bootId the machine's
 * @param incarnation this agent process'
 * @param home HOME of the tasks
 * @param stopGrace between SIGTERM and SIGKILL
 * @param accounts that anonymous jobs run as
 * @param sandbox confines authenticated jobs
 * @param isolation keeps them to what they hold
 * @param containers runs those that have an image; empty = they are refused
 * @param mps enforces shares of GPUs; empty = they are not enforced
 * @param masterPorts where rank 0 of a gang may listen
 * @param servers gives the present ones of the cluster
 * @param shares reaches the paths of users
 */
public record DriverSettings(
        Path tasksDir,
        Path scriptsDir,
        Path checkpointDir,
        String nodeId,
        String bootId,
        String incarnation,
        String home,
        StopGrace stopGrace,
        Tools tools,
        Accounts accounts,
        SandboxPolicy sandbox,
        Isolation isolation,
        Optional<Containers> containers,
        Optional<MpsDaemon> mps,
        PortRange masterPorts,
        Supplier<List<String>> servers,
        RetentionPolicy retention,
        SharedFileSystems shares) {
    /** This file in {@code scriptsDir} has the present servers. */
    public static final String SERVERS_FILE = "servers";

    public String token(DesiredTask task) {
        return ProcessTable.token(
                task.getAllocation().getId(), task.getAllocation().getEpoch(), nodeId);
    }

    public Optional<CheckpointDirectory> checkpoints(DesiredTask task) {
        if (!task.hasCheckpoint()) {
            return Optional.empty();
        }
        return Optional.of(new CheckpointDirectory(checkpointBase(task).resolve(checkpointMember(task))));
    }

    static Path checkpointMember(DesiredTask task) {
        TaskRef ref = task.getAllocation().getTask();
        return Path.of(ref.getJobUid(), ref.getGroup(), Integer.toString(ref.getIndex()));
    }

    /** The parent of the job's checkpoint directory. */
    Path checkpointBase(DesiredTask task) {
        return !task.getPrincipal().isEmpty() && usesDefaultCheckpoints(task)
                ? tenantCheckpoints().resolve(task.getTenant())
                : checkpointRoot(task);
    }

    /** Returns the directory that has the checkpoints of all tasks of the job. */
    public Path jobCheckpoints(DesiredTask task) {
        return checkpointBase(task).resolve(task.getAllocation().getTask().getJobUid());
    }

    /** Returns the directory that has all checkpoints of an earlier job of the task's owner. */
    public Path jobCheckpoints(DesiredTask task, CheckpointSource source) {
        return jobCheckpoints(inEarlierJob(task, source));
    }

    /** Returns the task as it would be in that job, as far as the paths of its checkpoints go. */
    static DesiredTask inEarlierJob(DesiredTask task, CheckpointSource source) {
        DesiredTask.Builder earlier = task.toBuilder();
        earlier.getCheckpointBuilder().setWhere(source.getWhere());
        earlier.getAllocationBuilder().getTaskBuilder().setJobUid(source.getJobUid());
        return earlier.build();
    }

    /** Returns the directory that has the job's private {@code /tmp} and the like. */
    public Path sandboxOf(DesiredTask task) {
        return dataDir()
                .resolve("sandboxes")
                .resolve(task.getAllocation().getTask().getJobUid());
    }

    public boolean usesDefaultCheckpoints(DesiredTask task) {
        return checkpointRoot(task).equals(checkpointDir);
    }

    /** Has a directory per tenant, for authenticated jobs. */
    public Path tenantCheckpoints() {
        return checkpointDir.resolve("tenants");
    }

    public Path dataDir() {
        return Objects.requireNonNull(tasksDir.getParent());
    }

    public Path checkpointRoot(DesiredTask task) {
        String where = task.getCheckpoint().getWhere();
        return where.isEmpty() ? checkpointDir : Path.of(where);
    }
}
