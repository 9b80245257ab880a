package io.surestate.statemachine.ledger;

import io.surestate.api.limits.SegmentLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Reserves the source ports by which other nodes recognize an isolated job. All its allocations on a node share one range,
 * which is free again with the last of them.
 */
final class SegmentPorts {
    private SegmentPorts() {}

    /** The first port for a new allocation; 0 = the job needs none, or all are taken. */
    static int choose(StateTransaction txn, JobEntry entry, NodeEntry node) {
        Job job = entry.job();
        if (!txn.hasLevel(FeatureLevels.NETWORK_SEGMENTS)
                || !job.getSpec().getNetwork().getIsolate()
                || job.getSpec().getGroupsList().stream()
                                .mapToInt(TaskGroup::getCount)
                                .sum()
                        == 1) {
            return 0;
        }
        Set<Integer> taken = new TreeSet<>();
        for (Allocation other : node.allocations()) {
            if (other.getSegmentPort() != 0 && other.getTask().getJobUid().equals(job.getUid())) {
                return other.getSegmentPort();
            }
            taken.add(other.getSegmentPort());
        }
        // Not the lowest: a peer may not have heard yet that the job before has left a range.
        int preferred = Math.floorMod(job.getUid().hashCode(), SegmentLimits.RANGES);
        return IntStream.range(preferred, preferred + SegmentLimits.RANGES)
                .map(range -> SegmentLimits.FIRST_PORT + range % SegmentLimits.RANGES * SegmentLimits.PORTS_PER_RANGE)
                .filter(port -> !taken.contains(port))
                .findFirst()
                .orElse(0);
    }
}
