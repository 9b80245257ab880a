package io.surestate.agent.environment;

import io.surestate.api.GroupSize;
import io.surestate.api.PortRange;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.Rank;
import java.util.LinkedHashMap;
import java.util.Map;

/** The rank variables of torchrun and Slurm for a task. Pure; none for a task without a rank. */
public final class RankVariables {
    private RankVariables() {}

    public static Map<String, String> of(DesiredTask task, PortRange masterPorts) {
        Map<String, String> env = new LinkedHashMap<>();
        if (GroupSize.independent(task.getGroup())) {
            // Such tasks have no rendezvous, and Slurm's variables would make frameworks look for one.
            int index = task.getAllocation().getTask().getIndex();
            env.put("RANK", text(index));
            env.put("WORLD_SIZE", text(Math.max(task.getGroup().getCount(), index + 1)));
            env.put("LOCAL_RANK", "0");
            env.put("LOCAL_WORLD_SIZE", "1");
        } else if (task.hasRank() && task.hasGang()) {
            torch(env, task, masterPorts);
            SlurmVariables.addTo(env, task);
        }
        return env;
    }

    private static void torch(Map<String, String> env, DesiredTask task, PortRange masterPorts) {
        Gang gang = task.getGang();
        Rank rank = task.getRank();
        env.put("RANK", text(rank.getGlobal()));
        env.put("WORLD_SIZE", text(gang.getTasks()));
        env.put("LOCAL_RANK", text(rank.getLocal()));
        env.put("LOCAL_WORLD_SIZE", text(gang.getNodes(rank.getNode()).getSlots()));
        env.put("NODE_RANK", text(rank.getNode()));
        env.put("GROUP_RANK", text(rank.getNode()));
        env.put("GROUP_WORLD_SIZE", text(gang.getNodesCount()));
        String host = address(gang.getNodes(0));
        int port = gang.getMasterPort() != 0
                ? gang.getMasterPort()
                : masterPorts.hashed(gang.getJobUid(), gang.getAttempt());
        env.put("MASTER_ADDR", host);
        env.put("MASTER_PORT", text(port));
        if (task.getGroup().getEnvList().stream()
                .anyMatch(variable -> variable.getName().equals("PET_NNODES"))) {
            // Each task is one node to torchrun, which reads these in torch/distributed/argparse_util.py.
            env.put("PET_NODE_RANK", text(rank.getGlobal()));
            env.put("PET_MASTER_ADDR", host);
            env.put("PET_MASTER_PORT", text(port));
        }
        // Read in jax/_src/distributed.py; otherwise JAX derives an unreserved port from SLURM_JOB_ID.
        boolean bareIpv6 = host.contains(":") && !host.startsWith("[");
        env.put("JAX_COORDINATOR_ADDRESS", (bareIpv6 ? "[" + host + "]" : host) + ":" + port);
    }

    public static String address(GangNode node) {
        return node.getAddress().isEmpty() ? node.getName() : node.getAddress();
    }

    private static String text(int number) {
        return Integer.toString(number);
    }
}
