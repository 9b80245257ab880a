package io.surestate.cli.doctor;

import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.cli.cluster.FeatureLevel;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.node.AgentVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the quorum, the versions and the nodes. Pure. */
final class ClusterChecks {
    private static final long LAG_REVISIONS_MAX = 10_000;
    private static final int NAMES_SHOWN = 5;

    private ClusterChecks() {}

    static List<Finding> of(Observations seen) {
        return Stream.of(quorum(seen), versions(seen), nodes(seen))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Finding> quorum(Observations seen) {
        int total = seen.servers().size();
        int margin = seen.reachable().size() - (total / 2 + 1);
        String count = seen.reachable().size() + " of " + total + " servers answer";
        String down = names(seen.servers().stream()
                .filter(server -> !seen.reachable().contains(server))
                .map(Server::getId));
        String advice = "Start " + down + ", or replace what is lost for good: docs/operate/servers.md";
        List<Finding> problems = new ArrayList<>();
        if (margin < 0) {
            problems.add(Finding.error("quorum", count + ": the cluster accepts no changes", advice));
        } else if (!down.isEmpty()) {
            problems.add(
                    margin == 0
                            ? Finding.error("quorum", count + ": one more failure stops the cluster", advice)
                            : Finding.warning("quorum", count + "; " + margin + " more may fail", advice));
        } else if (margin == 0) {
            problems.add(Finding.warning(
                    "quorum", count + ", and no failure is tolerated", "Run three or five servers: ssctl server add"));
        }
        if (margin >= 0
                && seen.servers().stream().noneMatch(server -> server.getRole() == ServerRole.SERVER_ROLE_LEADER)) {
            problems.add(Finding.error(
                    "quorum",
                    "there is no leader",
                    "If this lasts, check that the servers reach each other's peer ports"));
        }
        long newest = seen.servers().stream()
                .mapToLong(Server::getAppliedRevision)
                .max()
                .orElse(0);
        seen.reachable().stream()
                .filter(server -> newest - server.getAppliedRevision() > LAG_REVISIONS_MAX)
                .forEach(server -> problems.add(Finding.warning(
                        "quorum",
                        server.getId() + " is " + (newest - server.getAppliedRevision()) + " revisions behind",
                        "If this lasts, check its disk and its peer port")));
        return Finding.orOk(problems, "quorum", count + "; " + margin + " may fail");
    }

    private static List<Finding> versions(Observations seen) {
        List<Finding> problems = new ArrayList<>();
        Set<String> versions =
                seen.reachable().stream().map(Server::getVersion).collect(Collectors.toCollection(TreeSet::new));
        int level = seen.status().getMeta().getFeatureLevel();
        int supported = seen.servers().stream()
                .mapToInt(Server::getNewestFeatureLevel)
                .min()
                .orElse(0);
        FeatureLevel.problem(level)
                .ifPresent(problem -> problems.add(Finding.error(
                        "versions",
                        problem,
                        "Upgrade all servers to " + AgentVersions.OLDEST_SERVED
                                + " or newer, then: ssctl cluster level --raise")));
        if (versions.size() > 1) {
            problems.add(Finding.warning(
                    "versions",
                    "the servers differ: "
                            + names(seen.reachable().stream()
                                    .map(server -> server.getId() + " " + server.getVersion())),
                    "Finish the upgrade: docs/operate/upgrade.md"));
        } else if (level >= FeatureLevels.OLDEST_SERVED && supported > level) {
            problems.add(Finding.warning(
                    "versions",
                    "the feature level is " + level + ", and all servers support " + supported,
                    "When you will not go back: ssctl cluster level --raise"));
        }
        String others = nodeNames(
                seen,
                node -> node.getStatus().getState() == NodeState.NODE_STATE_READY
                        && !versions.contains(node.getStatus().getAgentVersion()));
        if (!others.isEmpty()) {
            problems.add(Finding.warning(
                    "versions",
                    "agents of another version than the servers: " + others,
                    "Upgrade them; their tasks keep running"));
        }
        return Finding.orOk(
                problems, "versions", String.join(", ", versions) + (level == 0 ? "" : ", feature level " + level));
    }

    private static List<Finding> nodes(Observations seen) {
        if (seen.status().getLeaderId().isEmpty()) {
            return List.of();
        }
        List<Finding> problems = new ArrayList<>(SilentNodeChecks.of(seen.nodes()));
        BiConsumer<Finding, Predicate<NodeStatus>> check = (finding, affected) -> {
            String names = nodeNames(seen, node -> affected.test(node.getStatus()));
            if (!names.isEmpty()) {
                problems.add(Finding.warning(finding.check(), finding.message() + ": " + names, finding.advice()));
            }
        };
        check.accept(
                Finding.warning("nodes", "with quarantined devices", "ssctl node get NODE says why"),
                status -> status.getQuarantinedCount() > 0);
        check.accept(
                Finding.warning("nodes", "cordoned", "ssctl node get NODE says why, and what returns it"),
                status -> status.hasCordon() && !status.getCordon().getAutomatic());
        check.accept(
                Finding.warning(
                        "nodes",
                        "unhealthy",
                        "ssctl node get NODE shows the failed hook and the repairs: docs/operate/nodes.md"),
                status ->
                        status.getCordon().getAutomatic() || status.getHealth().getFailuresCount() > 0);
        check.accept(
                Finding.warning("nodes", "with conditions", "ssctl node get NODE says why"),
                status -> status.getConditionsList().stream().anyMatch(condition -> !isCertificate(condition)));
        check.accept(
                Finding.warning(
                        "certificates",
                        "agents whose certificates expire soon or are unusable",
                        "ssctl node get NODE says which; correct refused files before a restart, or ssctl cluster renew: docs/operate/tls.md"),
                status -> status.getConditionsList().stream().anyMatch(ClusterChecks::isCertificate));
        return Finding.orOk(problems, "nodes", seen.status().getNodesReady() + " ready");
    }

    private static boolean isCertificate(NodeCondition condition) {
        return condition.getName().equals("certificate");
    }

    private static String nodeNames(Observations seen, Predicate<Node> selected) {
        return names(seen.nodes().stream().filter(selected).map(Node::getName));
    }

    static String names(Stream<String> all) {
        List<String> names = all.sorted().toList();
        int shown = Math.min(NAMES_SHOWN, names.size());
        return String.join(", ", names.subList(0, shown))
                + (names.size() > shown ? " and " + (names.size() - shown) + " more" : "");
    }
}
