package io.surestate.cli.nodetest;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.NodeCondition;
import java.util.ArrayList;
import java.util.List;

/** Warns of what leaves a node's GPUs usable, but slows the jobs on them. Pure. */
final class LinkChecks {
    private LinkChecks() {}

    static List<Comparison> of(TestedNode node, ProbeOutput output) {
        List<Comparison> warnings = new ArrayList<>();
        if (!Supernodes.nvlinkDomain(node.node().getSpec()).isEmpty()
                && output.value("mnnvl").filter("0"::equals).isPresent()) {
            warnings.add(Comparison.warning(
                    "multi-node nvlink",
                    "a domain",
                    "none",
                    "Tasks have NCCL_MNNVL_ENABLE=0, so NCCL uses the network between nodes. The agent sets that beside"
                            + " NVIDIA's DRA driver while no IMEX daemon runs. Start one on each node of the domain."));
        }
        node.node().getStatus().getConditionsList().stream()
                .filter(LinkChecks::slowsJobs)
                .forEach(condition -> warnings.add(
                        Comparison.warning(condition.getName(), "full speed", "less", TestedNode.describe(condition))));
        return warnings;
    }

    private static boolean slowsJobs(NodeCondition condition) {
        String name = condition.getName();
        return name.equals("nvlink") || name.equals("rdma-rate") || name.startsWith("degraded/");
    }
}
