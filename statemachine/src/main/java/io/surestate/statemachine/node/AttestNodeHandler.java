package io.surestate.statemachine.node;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.log.v1.AttestNode;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.Evacuation;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Records the leader's verdict on a node, unless the node or a policy has changed since. A refusal moves its trusted tasks away. */
public final class AttestNodeHandler {
    public Outcome decide(StateTransaction txn, AttestNode command) {
        if (!txn.hasLevel(FeatureLevels.ATTESTATION)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.ATTESTATION);
        }
        return NodeCheck.refusal(txn, command.getNode(), command.getEpoch())
                .or(() -> policiesChanged(txn, command))
                .orElseGet(() -> store(txn, command));
    }

    private static Optional<Outcome> policiesChanged(StateTransaction txn, AttestNode command) {
        List<Long> present = ResourceKinds.ATTESTATION.revisions(txn.state());
        return present.equals(command.getPolicyRevisionsList())
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_GENERATION_MISMATCH,
                        "revisions of the attestation policies",
                        command.getPolicyRevisionsList().toString(),
                        present.toString()));
    }

    private static Outcome store(StateTransaction txn, AttestNode command) {
        Node.Builder node = NodeCheck.node(txn, command.getNode()).toBuilder();
        node.getStatusBuilder().setAttestation(command.getVerdict().toBuilder().setSinceMillis(txn.timestampMillis()));
        txn.put(node);
        NodeEntry entry = txn.state().node(command.getNode()).orElseThrow();
        if (!entry.attested()) {
            evict(txn, entry, "node " + command.getNode() + " lost its attestation");
        }
        return Outcomes.accepted();
    }

    /** Nominations are withdrawn with the other derived changes, and a hold cannot be confirmed. */
    private static void evict(StateTransaction txn, NodeEntry node, String reason) {
        Map<String, List<Task>> running = new TreeMap<>();
        for (Allocation allocation : node.allocations()) {
            TaskRef ref = allocation.getTask();
            Optional<JobEntry> job = txn.state()
                    .job(ref.getJobUid())
                    .filter(entry -> entry.job().getSpec().getTrusted());
            if (job.isPresent() && AllocationStates.isSpare(allocation)) {
                txn.release(allocation, reason);
            } else if (job.isPresent() && allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND) {
                running.computeIfAbsent(ref.getJobUid(), uid -> new ArrayList<>())
                        .add(job.get().task(ref.getGroup(), ref.getIndex()).orElseThrow());
            }
        }
        running.values().forEach(tasks -> Evacuation.now(txn, tasks, reason));
    }
}
