package io.surestate.cli.node;

import io.surestate.api.HostRanges;
import io.surestate.api.Words;
import io.surestate.api.v1.DrainWait;
import io.surestate.api.v1.GetNodeResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Says in one line how far the drain of some nodes is, and names each remaining owner once. Pure. */
final class DrainSummary {
    private static final int WAITS_SHOWN = 3;

    private DrainSummary() {}

    /** The subject names the nodes together, as in {@code r7 (18 nodes)}. */
    static String of(String subject, List<GetNodeResponse> nodes) {
        List<GetNodeResponse> busy = nodes.stream()
                .filter(node -> node.getUsage().getAllocations() > 0)
                .toList();
        if (busy.isEmpty()) {
            return subject + " is drained: nothing is left on it";
        }
        int left =
                busy.stream().mapToInt(node -> node.getUsage().getAllocations()).sum();
        String where = nodes.size() == 1
                ? ""
                : " on "
                        + HostRanges.of(busy.stream()
                                .map(node -> node.getNode().getName())
                                .toList());
        return subject + " is draining; " + Words.counted(left, "allocation") + (left == 1 ? " is" : " are") + " left"
                + where + ": " + waits(busy);
    }

    static String waits(List<GetNodeResponse> nodes) {
        Map<String, DrainWait> byOwner = new LinkedHashMap<>();
        nodes.forEach(node ->
                node.getDrainWaitsList().forEach(wait -> byOwner.merge(wait.getWhat(), wait, DrainSummary::sum)));
        List<String> shown = byOwner.values().stream()
                .limit(WAITS_SHOWN)
                .map(DrainSummary::owner)
                .toList();
        int more = byOwner.size() - shown.size();
        return String.join("; ", shown) + (more > 0 ? "; and " + more + " more" : "");
    }

    private static DrainWait sum(DrainWait one, DrainWait other) {
        return (one.getReason().isEmpty() ? other : one)
                .toBuilder()
                        .setAllocations(one.getAllocations() + other.getAllocations())
                        .build();
    }

    /** Formats a remaining owner, such as {@code job train (tenant default), 2 allocations: REASON}. */
    static String owner(DrainWait wait) {
        return wait.getWhat() + ", " + Words.counted(wait.getAllocations(), "allocation")
                + (wait.getReason().isEmpty() ? "" : ": " + wait.getReason());
    }
}
