package io.surestate.cli.job.submit;

import io.surestate.api.v1.TaskGroup;
import io.surestate.command.CliException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options that choose the nodes of tasks. */
final class PlacementOptions {
    @Option(
            names = "--pack",
            paramLabel = "LEVEL",
            description = "Prefer to place all tasks in one topology domain of this level, such as rack.")
    private String pack = "";

    @Option(names = "--require-pack", description = "With --pack: wait until the tasks fit in one domain.")
    private boolean requirePack;

    @Option(
            names = "--spread",
            paramLabel = "LEVEL",
            description = "Place at most one task in each domain of this level.")
    private String spread = "";

    @Option(
            names = "--node-selector",
            paramLabel = "CONDITION",
            split = ",",
            description = "Only nodes whose labels match KEY, !KEY, KEY=VALUE or KEY!=VALUE; may be repeated.")
    private List<String> nodeSelector = List.of();

    @Option(names = "--exclusive", description = "Give each task a whole node.")
    private Optional<Boolean> exclusive = Optional.empty();

    void applyTo(TaskGroup.Builder group) {
        if (!pack.isEmpty()) {
            group.getTopologyBuilder().setPack(pack);
        }
        if (requirePack) {
            if (group.getTopology().getPack().isEmpty()) {
                throw CliException.usage(
                        "--require-pack: given without --pack (expected: both, as in --pack rack --require-pack)");
            }
            group.getTopologyBuilder().setRequired(true);
        }
        if (!spread.isEmpty()) {
            group.getTopologyBuilder().setSpread(spread);
        }
        List<String> keys = nodeSelector.stream().map(PlacementOptions::key).toList();
        List<String> kept = group.getNodeSelectorList().stream()
                .filter(earlier -> !keys.contains(key(earlier)))
                .toList();
        group.clearNodeSelector().addAllNodeSelector(kept).addAllNodeSelector(nodeSelector);
        exclusive.ifPresent(whole -> group.setExclusive(whole).setAllDevices(whole && group.getAllDevices()));
    }

    private static String key(String condition) {
        return condition.replaceAll("^!|!?=.*", "");
    }
}
