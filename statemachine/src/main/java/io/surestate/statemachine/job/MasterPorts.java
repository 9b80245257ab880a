package io.surestate.statemachine.job;

import io.surestate.api.PortRange;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.BitSet;
import java.util.Optional;

/** Reserves a gang's rendezvous port on the node of its rank 0. A reservation lasts while the gang has a task there. */
final class MasterPorts {
    private MasterPorts() {}

    /** For a gang whose tasks were just placed; 0 = nothing is reserved. */
    static int atStart(StateTransaction txn, String uid) {
        return txn.hasLevel(FeatureLevels.RESERVED_MASTER_PORTS) ? choose(txn.state(), uid, 0) : 0;
    }

    /** For a running gang that tasks joined: it keeps its port, unless a new rank 0 starts on a node where that is taken. */
    static int atJoin(StateTransaction txn, String uid) {
        JobEntry job = txn.state().job(uid).orElseThrow();
        int current = job.job().getStatus().getMasterPort();
        boolean mayChange = current != 0
                && rankZero(job)
                        .filter(task -> task.getState() == TaskState.TASK_STATE_ALLOCATED)
                        .isPresent();
        return mayChange ? choose(txn.state(), uid, current) : current;
    }

    private static int choose(ClusterState state, String uid, int current) {
        Optional<Task> master = state.job(uid).flatMap(MasterPorts::rankZero);
        Optional<NodeEntry> node = master.flatMap(task -> state.node(task.getNode()));
        Optional<PortRange> range = node.flatMap(MasterPorts::range);
        if (range.isEmpty()) {
            return current;
        }
        PortRange ports = range.get();
        BitSet taken = taken(state, node.orElseThrow(), ports, uid);
        int preferred =
                current != 0 ? current : ports.hashed(uid, master.orElseThrow().getAttempt());
        if (!taken.get(preferred)) {
            return preferred;
        }
        int free = taken.nextClearBit(ports.first());
        return free <= ports.last() ? free : current;
    }

    /** The named ports of all jobs on a node, and the MASTER_PORT of all but one. */
    static BitSet taken(ClusterState state, NodeEntry node, PortRange ports, String exceptUid) {
        BitSet taken = new BitSet();
        for (Allocation allocation : node.allocations()) {
            TaskRef task = allocation.getTask();
            if (!TaskReports.mayRun(allocation)) {
                continue;
            }
            taken.set(allocation.getFirstPort(), allocation.getFirstPort() + allocation.getPortCount());
            if (task.getJobUid().equals(exceptUid)) {
                continue;
            }
            Optional<JobEntry> job = state.job(task.getJobUid());
            boolean listensHere = job.flatMap(MasterPorts::rankZero)
                    .map(master -> master.getNode().equals(allocation.getNode()))
                    .orElse(job.filter(JobEntry::hasIndependent).isEmpty());
            if (listensHere) {
                int reserved = job.map(entry -> entry.job().getStatus().getMasterPort())
                        .orElse(0);
                taken.set(reserved != 0 ? reserved : ports.hashed(task.getJobUid(), task.getAttempt()));
            }
        }
        return taken;
    }

    private static Optional<Task> rankZero(JobEntry job) {
        for (Task task : job.tasks()) {
            if (task.getState() != TaskState.TASK_STATE_PENDING
                    && !task.getLeaving()
                    && !job.isIndependent(task.getGroup())) {
                return Optional.of(task);
            }
        }
        return Optional.empty();
    }

    static Optional<PortRange> range(NodeEntry node) {
        String text = node.node().getSpec().getMasterPorts();
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(PortRange.parse("masterPorts", text));
        } catch (IllegalArgumentException malformed) {
            // Released servers register a node without checking this field.
            return Optional.empty();
        }
    }
}
