package io.surestate.statemachine.job;

import io.surestate.api.PortRange;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Reserves consecutive ports for a job's {@code ports}. The allocations hold them, so they stay reserved until the agent has
 * confirmed that the task is gone. Only the upper half of a node's range is used, which leaves room for MASTER_PORT.
 */
final class NamedPorts {
    private NamedPorts() {}

    /** For the allocations of a job that starts: all of its gang get the same ports, or none gets any, unless their nodes' ranges are separate. */
    static void atStart(StateTransaction txn, JobEntry entry, List<Allocation> placed) {
        Job job = entry.job();
        if (areWanted(txn, job)) {
            List<Allocation> gang = bound(txn.state(), placed).stream()
                    .filter(one -> !isIndependent(entry, one))
                    .toList();
            if (txn.hasLevel(FeatureLevels.SEPARATE_PORT_RANGES) && haveSeparateRanges(txn.state(), gang)) {
                atJoin(txn, entry, placed);
                return;
            }
            int first = choose(txn.state(), job, gang, job.getUid(), 0);
            gang.forEach(allocation -> reserve(txn, job, allocation, first));
            atJoin(
                    txn,
                    entry,
                    placed.stream().filter(one -> isIndependent(entry, one)).toList());
        }
    }

    /**
     * For tasks that join a running job: each gets the ports that the gang has on its node, or else any that are free there. An independent
     * task gets ports of its own, and as a rule others in each attempt, since the old ones may still be in TIME_WAIT.
     */
    static void atJoin(StateTransaction txn, JobEntry entry, List<Allocation> placed) {
        Job job = entry.job();
        if (areWanted(txn, job)) {
            for (Allocation allocation : bound(txn.state(), placed)) {
                TaskRef task = allocation.getTask();
                int first = isIndependent(entry, allocation)
                        ? choose(
                                txn.state(),
                                job,
                                List.of(allocation),
                                job.getUid() + task.getGroup() + task.getIndex(),
                                task.getAttempt())
                        : held(txn.state(), entry, allocation.getNode())
                                .orElseGet(() -> choose(txn.state(), job, List.of(allocation), job.getUid(), 0));
                reserve(txn, job, allocation, first);
            }
        }
    }

    /** Agents on one host have such ranges, and their tasks could not listen on the same numbers. */
    private static boolean haveSeparateRanges(ClusterState state, List<Allocation> allocations) {
        List<PortRange> ranges = allocations.stream()
                .flatMap(allocation -> state.node(allocation.getNode()).flatMap(MasterPorts::range).stream())
                .toList();
        return ranges.stream().mapToInt(PortRange::first).max().orElse(0)
                > ranges.stream().mapToInt(PortRange::last).min().orElse(0);
    }

    private static boolean isIndependent(JobEntry entry, Allocation allocation) {
        return entry.isIndependent(allocation.getTask().getGroup());
    }

    private static boolean areWanted(StateTransaction txn, Job job) {
        return job.getSpec().getPortsCount() > 0 && txn.hasLevel(FeatureLevels.NAMED_PORTS);
    }

    /** Their present state, without the spares. */
    private static List<Allocation> bound(ClusterState state, List<Allocation> placed) {
        return placed.stream()
                .flatMap(allocation -> state.allocation(allocation.getNode(), allocation.getId()).stream())
                .filter(allocation -> allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND)
                .toList();
    }

    private static Optional<Integer> held(ClusterState state, JobEntry entry, String node) {
        return state.node(node).orElseThrow().allocations().stream()
                .filter(other -> other.getState() == AllocationState.ALLOCATION_STATE_BOUND
                        && other.getFirstPort() != 0
                        && other.getTask().getJobUid().equals(entry.job().getUid())
                        && !isIndependent(entry, other))
                .map(Allocation::getFirstPort)
                .findFirst();
    }

    private static void reserve(StateTransaction txn, Job job, Allocation allocation, int first) {
        if (first != 0) {
            txn.put(allocation.toBuilder()
                    .setFirstPort(first)
                    .setPortCount(job.getSpec().getPortsCount()));
        }
    }

    /** The first of enough consecutive ports that are free on all their nodes; 0 = there are none. */
    private static int choose(ClusterState state, Job job, List<Allocation> allocations, String seed, int attempt) {
        int first = 1;
        int last = Character.MAX_VALUE;
        BitSet taken = new BitSet();
        for (String name :
                allocations.stream().map(Allocation::getNode).distinct().toList()) {
            NodeEntry node = state.node(name).orElseThrow();
            Optional<PortRange> range = MasterPorts.range(node);
            if (range.isEmpty()) {
                return 0;
            }
            first = Math.max(first, (range.get().first() + range.get().last() + 1) / 2);
            last = Math.min(last, range.get().last());
            // A gang that starts chooses its MASTER_PORT afterwards, and that of its last attempt is void.
            String except = JobAllocations.runs(job) ? "" : job.getUid();
            taken.or(MasterPorts.taken(state, node, range.get(), except));
        }
        return search(taken, first, last, job.getSpec().getPortsCount(), seed, attempt);
    }

    /** Blocks are aligned to their size where possible, and the search starts at a hash, so that ports are not reused at once. */
    private static int search(BitSet taken, int first, int last, int count, String seed, int attempt) {
        int starts = last - first + 2 - count;
        if (starts < 1) {
            return 0;
        }
        int offset = (new PortRange(1, starts).hashed(seed, attempt) - 1) / count * count;
        for (int tried = 0; tried < starts; tried++) {
            int start = first + (offset + tried) % starts;
            int next = taken.nextSetBit(start);
            if (next < 0 || next >= start + count) {
                return start;
            }
        }
        return 0;
    }
}
