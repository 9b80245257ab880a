package io.surestate.agent.hooks;

import io.surestate.agent.environment.GrantedDevices;
import io.surestate.agent.host.Account;
import io.surestate.agent.host.AccountLookups;
import io.surestate.api.JobNumbers;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskRef;
import io.surestate.daemon.Hook;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a prolog or epilog learns of its job, under Slurm's names too. Never the job's own variables: the hook has the agent's rights.
 *
 * @param accounts finds the account that a task runs as, which is empty if it has none here
 */
public record JobFacts(Supplier<NodeSpec> node, AccountLookups<Optional<Account>> accounts) {

    /** Begins work that needs a task's account once that is known, so that a slow name service holds no thread of the hooks. */
    CompletableFuture<Hook.Result> withAccount(
            DesiredTask task, Function<Optional<Account>, CompletableFuture<Hook.Result>> work) {
        return accounts.of(task).exceptionally(taskWillFail -> Optional.empty()).thenCompose(work);
    }

    /** @param tasks of one job; not empty */
    Map<String, ?> input(List<DesiredTask> tasks) {
        DesiredTask first = tasks.get(0);
        Map<String, Object> job = new TreeMap<>();
        job.put("name", first.getJobName());
        job.put("uid", first.getAllocation().getTask().getJobUid());
        job.put("tenant", first.getTenant());
        job.put("principal", first.getPrincipal());
        job.put("attempt", first.getAllocation().getTask().getAttempt());
        job.put("tasks", tasks.size());
        List<Map<String, Object>> devices = devices(tasks).devices().stream()
                .map(device -> Map.<String, Object>of(
                        "ordinal", device.getOrdinal(), "id", device.getHardwareId(), "model", device.getModel()))
                .toList();
        return Map.of("job", job, "devices", devices);
    }

    Map<String, String> environment(String event, List<DesiredTask> tasks, Optional<Account> found) {
        DesiredTask first = tasks.get(0);
        TaskRef ref = first.getAllocation().getTask();
        GrantedDevices devices = devices(tasks);
        String ordinals = devices.ordinals();
        Map<String, String> env = new TreeMap<>(devices.environment());
        env.put("SURESTATE_JOB", first.getJobName());
        env.put("SURESTATE_JOB_UID", ref.getJobUid());
        env.put("SURESTATE_TENANT", first.getTenant());
        env.put("SURESTATE_PRINCIPAL", first.getPrincipal());
        env.put("SURESTATE_ATTEMPT", Integer.toString(ref.getAttempt()));
        if (first.getNetwork().getIsolate()) {
            env.put("SURESTATE_NETWORK_ISOLATED", "1");
        }
        env.put("SURESTATE_DEVICES", ordinals);
        env.put("SLURM_SCRIPT_CONTEXT", event + "_slurmd");
        env.put("SLURM_JOB_ID", JobNumbers.of(ref.getJobUid()));
        env.put("SLURM_JOBID", JobNumbers.of(ref.getJobUid()));
        env.put("SLURM_JOB_ACCOUNT", first.getTenant());
        env.put("SLURM_JOB_GPUS", ordinals);
        found.ifPresent(account -> {
            env.put("SLURM_JOB_USER", account.name());
            env.put("SLURM_JOB_UID", Long.toString(account.uid()));
            env.put("SLURM_JOB_GID", Long.toString(account.gid()));
        });
        return env;
    }

    private GrantedDevices devices(List<DesiredTask> tasks) {
        Claim.Builder all = Claim.newBuilder();
        tasks.forEach(task -> all.addAllDevices(task.getAllocation().getClaim().getDevicesList()));
        return GrantedDevices.of(all.build(), node.get());
    }
}
