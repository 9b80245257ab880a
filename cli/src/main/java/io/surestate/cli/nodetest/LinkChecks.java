package io.surestate.cli.nodetest;

import io.surestate.api.Names;
import io.surestate.api.Supernodes;
import io.surestate.api.node.RdmaConditions;
import io.surestate.api.v1.NodeCondition;
import java.util.ArrayList;
import java.util.List;

/** Finds what leaves a node's GPUs usable, but slows the jobs on them. Missing links fail the test, and the rest are warnings. Pure. */
final class LinkChecks {
    private LinkChecks() {}

    static List<Comparison> of(TestedNode node, ProbeOutput output) {
        List<Comparison> findings = new ArrayList<>();
        if (!Supernodes.nvlinkDomain(node.node().getSpec()).isEmpty()
                && output.value("mnnvl").filter("0"::equals).isPresent()) {
            findings.add(Comparison.warning(
                    "multi-node nvlink",
                    "a domain",
                    "none",
                    "Tasks have NCCL_MNNVL_ENABLE=0, so NCCL uses the network between nodes. The agent sets that beside"
                            + " NVIDIA's DRA driver while no IMEX daemon runs. Start one on each node of the domain."));
        }
        node.node().getStatus().getConditionsList().stream()
                .filter(LinkChecks::slowsJobs)
                .forEach(condition -> findings.add(
                        Comparison.warning(condition.getName(), "full speed", "less", TestedNode.describe(condition))));
        findings.addAll(missing(node));
        return findings;
    }

    /** Returns the findings of missing links, which need no job. */
    static List<Comparison> missing(TestedNode node) {
        return node.node().getStatus().getConditionsList().stream()
                .filter(condition -> condition.getName().startsWith(Names.INACTIVE_LINKS_PREFIX))
                .map(condition -> new Comparison(
                        "nvlinks",
                        "all links",
                        "fewer",
                        List.of(TestedNode.describe(condition) + " Reset the GPU, or check its links.")))
                .toList();
    }

    private static boolean slowsJobs(NodeCondition condition) {
        String name = condition.getName();
        return name.equals("nvlink") || name.equals(RdmaConditions.RATE) || name.startsWith("degraded/");
    }
}
