package io.surestate.agent.environment;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.HostRanges;
import io.surestate.api.JobNumbers;
import io.surestate.api.v1.ArrayElement;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.Rank;
import io.surestate.api.v1.TaskRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * The variables of srun(1), "OUTPUT ENVIRONMENT VARIABLES". SLURM_STEP_ID is left out: with it Open MPI 4 expects a PMI server instead of
 * starting as a singleton (its schizo component for Slurm). Pure.
 */
final class SlurmVariables {
    private static final int MILLI = 1_000;
    /** The kernel takes no variable of 128 KiB; a list that comes near is left to the host file. */
    private static final int LIST_CHARS_MAX = 64 << 10;

    private SlurmVariables() {}

    static void addTo(Map<String, String> env, DesiredTask task) {
        Gang gang = task.getGang();
        Rank rank = task.getRank();
        TaskRef ref = task.getAllocation().getTask();
        for (String name : List.of("SLURM_JOB_ID", "SLURM_JOBID")) {
            env.put(name, JobNumbers.of(ref.getJobUid()));
        }
        env.put("SLURM_JOB_NAME", jobName(task));
        if (!task.getGroup().getSubmitDir().isEmpty()) {
            env.put("SLURM_SUBMIT_DIR", task.getGroup().getSubmitDir());
        }
        if (task.getGroup().getAppendOutput()) {
            env.put("SLURM_OPEN_MODE", "a");
        }
        if (task.getGroup().getAllDevices()) {
            // Slurm has no variable for it, and srun needs it where nodes differ.
            bounded(env, "SURESTATE_GPUS_PER_NODE", perNode(gang, GangNode::getGpus));
        }
        if (BatchSupervisor.runs(task.getGroup())) {
            addOfBatchJob(env, task);
        }
        if (task.hasElement()) {
            addArray(env, task.getElement());
        }
        env.put("SLURM_RESTART_COUNT", text(ref.getAttempt() - 1));

        env.put("SLURM_PROCID", text(rank.getGlobal()));
        env.put("SLURM_LOCALID", text(rank.getLocal()));
        env.put("SLURM_NODEID", text(rank.getNode()));
        env.put("SLURMD_NODENAME", RankVariables.address(gang.getNodes(rank.getNode())));
        for (String name : List.of("SLURM_NTASKS", "SLURM_NPROCS", "SLURM_STEP_NUM_TASKS")) {
            env.put(name, text(gang.getTasks()));
        }
        for (String name : List.of("SLURM_NNODES", "SLURM_JOB_NUM_NODES", "SLURM_STEP_NUM_NODES")) {
            env.put(name, text(gang.getNodesCount()));
        }
        for (String name : List.of("SLURM_TASKS_PER_NODE", "SLURM_STEP_TASKS_PER_NODE")) {
            bounded(env, name, perNode(gang, GangNode::getSlots));
        }
        // Lightning needs it for several tasks (fabric/plugins/environments/slurm.py). On an uneven gang it had better
        // refuse to start: it splits data into nodes x devices parts (pytorch/strategies/ddp.py).
        if (gang.getNodesList().stream().map(GangNode::getSlots).distinct().count() == 1) {
            env.put("SLURM_NTASKS_PER_NODE", text(gang.getNodes(0).getSlots()));
        }
        // Programs connect to the first entry (jax/_src/clusters/slurm_cluster.py); node names need not resolve.
        String nodes = HostRanges.of(
                gang.getNodesList().stream().map(RankVariables::address).toList());
        for (String name : List.of("SLURM_JOB_NODELIST", "SLURM_NODELIST", "SLURM_STEP_NODELIST")) {
            bounded(env, name, nodes);
        }
        env.put("SLURM_CPUS_PER_TASK", text(processors(task)));
        env.put("SLURM_JOB_ACCOUNT", task.getTenant());
        addNodeTotals(env, gang, gang.getNodes(rank.getNode()));
    }

    static String jobName(DesiredTask task) {
        if (!task.getDisplayName().isEmpty()) {
            return task.getDisplayName();
        }
        return task.hasElement() ? task.getElement().getArrayName() : task.getJobName();
    }

    private static void addOfBatchJob(Map<String, String> env, DesiredTask task) {
        long startMillis = task.getAllocation().getCreatedMillis();
        env.put("SLURM_JOB_START_TIME", Long.toString(startMillis / MILLI));
        if (task.getTimeLimitMillis() > 0) {
            env.put("SLURM_JOB_END_TIME", Long.toString((startMillis + task.getTimeLimitMillis()) / MILLI));
        }
        // These are the values of Slurm without a topology plug-in. DomainVariables may add the block.
        env.put(
                "SLURM_TOPOLOGY_ADDR",
                task.getGang().getNodes(task.getRank().getNode()).getName());
        env.put("SLURM_TOPOLOGY_ADDR_PATTERN", "node");
        List<DeviceShare> devices = task.getAllocation().getClaim().getDevicesList();
        if (!devices.isEmpty()) {
            env.put(
                    "SLURM_JOB_GPUS",
                    devices.stream().map(share -> text(share.getOrdinal())).collect(Collectors.joining(",")));
        }
    }

    private static void addArray(Map<String, String> env, ArrayElement element) {
        env.put("SLURM_ARRAY_JOB_ID", JobNumbers.of(element.getArrayUid()));
        env.put("SLURM_ARRAY_TASK_ID", text(element.getIndex()));
        env.put("SLURM_ARRAY_TASK_COUNT", text(element.getCount()));
        env.put("SLURM_ARRAY_TASK_MIN", text(element.getMinIndex()));
        env.put("SLURM_ARRAY_TASK_MAX", text(element.getMaxIndex()));
        int span = element.getMaxIndex() - element.getMinIndex();
        int gaps = element.getCount() - 1;
        env.put("SLURM_ARRAY_TASK_STEP", text(gaps > 0 && span % gaps == 0 ? span / gaps : 1));
    }

    private static void addNodeTotals(Map<String, String> env, Gang gang, GangNode node) {
        if (node.getRanksCount() > 0) {
            bounded(
                    env,
                    "SLURM_GTIDS",
                    node.getRanksList().stream().map(SlurmVariables::text).collect(Collectors.joining(",")));
            bounded(env, "SLURM_JOB_CPUS_PER_NODE", perNode(gang, GangNode::getCpus));
            env.put("SLURM_CPUS_ON_NODE", text(node.getCpus()));
        }
        if (node.getGpus() > 0) {
            env.put("SLURM_GPUS_ON_NODE", text(node.getGpus()));
        }
    }

    private static void bounded(Map<String, String> env, String name, String list) {
        if (list.length() <= LIST_CHARS_MAX) {
            env.put(name, list);
        }
    }

    /** Such as {@code 8(x3),4}. */
    private static String perNode(Gang gang, ToIntFunction<GangNode> amount) {
        List<String> parts = new ArrayList<>();
        int at = 0;
        while (at < gang.getNodesCount()) {
            int value = amount.applyAsInt(gang.getNodes(at));
            int end = at;
            while (end < gang.getNodesCount() && amount.applyAsInt(gang.getNodes(end)) == value) {
                end++;
            }
            parts.add(end - at == 1 ? text(value) : value + "(x" + (end - at) + ")");
            at = end;
        }
        return String.join(",", parts);
    }

    private static int processors(DesiredTask task) {
        int milli = task.getAllocation().getClaim().getCoresList().stream()
                .mapToInt(CoreShare::getMilli)
                .sum();
        return Math.max(1, (milli + MILLI - 1) / MILLI);
    }

    private static String text(int number) {
        return Integer.toString(number);
    }
}
