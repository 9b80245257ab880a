package io.surestate.agent.environment;

import io.surestate.agent.checkpoint.CheckpointDirectory;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.JobTokens;
import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TaskRef;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Builds a task's environment; it inherits only path, home and language from the agent. */
public final class TaskEnvironment {
    private static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private TaskEnvironment() {}

    /**
     * Builds the variables of one task.
     *
     * @param home empty = whoever starts it says
     * @param token marks its processes
     * @param checkpoints where it publishes, if it does
     * @param devices that it may see
     * @param usual what programs expect to find; the user's own counts more
     */
    public static Map<String, String> of(
            DesiredTask task,
            String token,
            String home,
            Optional<CheckpointDirectory> checkpoints,
            GrantedDevices devices,
            Map<String, String> usual) {
        TaskRef ref = task.getAllocation().getTask();
        Map<String, String> env = new LinkedHashMap<>();
        env.put("PATH", PATH);
        if (!home.isEmpty()) {
            env.put("HOME", home);
        }
        env.put("LANG", "C.UTF-8");
        env.put(
                "JOB_COMPLETION_INDEX",
                Integer.toString(task.hasElement() ? task.getElement().getIndex() : ref.getIndex()));
        env.putAll(usual);
        task.getGroup().getEnvList().forEach(variable -> env.put(variable.getName(), variable.getValue()));
        env.remove(SubmitterIds.VARIABLE);
        env.put("SURESTATE_JOB", task.getJobName());
        env.put("SURESTATE_TENANT", task.getTenant());
        env.put("SURESTATE_JOB_UID", ref.getJobUid());
        env.put("SURESTATE_NODE", task.getAllocation().getNode());
        env.put("SURESTATE_GROUP", ref.getGroup());
        env.put("SURESTATE_INDEX", Integer.toString(ref.getIndex()));
        env.put("SURESTATE_ATTEMPT", Integer.toString(ref.getAttempt()));
        // Fences what the task writes elsewhere: a later attempt has a greater one.
        env.put("SURESTATE_EPOCH", Long.toString(task.getAllocation().getEpoch()));
        env.put("SURESTATE_COUNT", Integer.toString(task.getGroup().getCount()));
        if (task.hasElement()) {
            env.put("SURESTATE_ARRAY_INDEX", Integer.toString(task.getElement().getIndex()));
        }
        if (task.getMaxChildren() > 0) {
            env.put(JobTokens.CHILDREN_VARIABLE, Integer.toString(task.getMaxChildren()));
            env.put("SURESTATE_UPLOAD", task.getGroup().getUpload());
        }
        env.put("SURESTATE_CHECKPOINT", "");
        checkpoints.ifPresent(directory -> {
            if (task.getResumeStep() > 0) {
                env.put(
                        "SURESTATE_CHECKPOINT",
                        directory
                                .path()
                                .resolve(Long.toString(task.getResumeStep()))
                                .toString());
            }
            env.put("SURESTATE_CHECKPOINT_DIR", directory.path().toString());
            env.put(
                    "SURESTATE_CHECKPOINT_INTERVAL_MILLIS",
                    Long.toString(task.getCheckpoint().getIntervalMillis()));
        });
        env.putAll(devices.environment());
        env.putAll(DeviceVariables.forSteps(devices));
        DeviceVariables.gpuShare(task.getAllocation().getClaim(), devices)
                .ifPresent(share -> env.put("SURESTATE_GPU_SHARE", share));
        env.put(ProcessTable.TOKEN, token);
        return env;
    }

    /** The task that a process with this environment belongs to. */
    public static TaskRef task(Map<String, String> environment) {
        return TaskRef.newBuilder()
                .setJobUid(environment.getOrDefault("SURESTATE_JOB_UID", ""))
                .setGroup(environment.getOrDefault("SURESTATE_GROUP", ""))
                .setIndex(number(environment.getOrDefault("SURESTATE_INDEX", "")))
                .setAttempt(number(environment.getOrDefault("SURESTATE_ATTEMPT", "")))
                .build();
    }

    private static int number(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            return 0;
        }
    }
}
