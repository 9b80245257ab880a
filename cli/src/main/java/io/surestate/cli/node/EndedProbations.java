package io.surestate.cli.node;

import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Quarantine;
import java.util.List;

/** Says which probations of devices an uncordon has ended. Pure. */
final class EndedProbations {
    private EndedProbations() {}

    /** Returns a clause that continues a sentence about the node, or an empty text. */
    static String between(NodeStatus before, NodeStatus after) {
        List<Integer> remaining = onProbation(after);
        List<Integer> ended = onProbation(before).stream()
                .filter(device -> !remaining.contains(device))
                .toList();
        return ended.isEmpty()
                ? ""
                : ", and the probation of " + (ended.size() == 1 ? "device " : "devices ") + NodeText.ranges(ended)
                        + " has ended";
    }

    private static List<Integer> onProbation(NodeStatus status) {
        return status.getQuarantinedList().stream()
                .filter(device -> device.getUntilMillis() != 0 && !device.getServed())
                .map(Quarantine::getOrdinal)
                .toList();
    }
}
