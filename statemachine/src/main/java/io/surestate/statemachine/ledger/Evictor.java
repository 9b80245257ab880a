package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.job.Gang;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.Optional;

/** Evicts allocations for a gang. They count until their agent or owner releases them. Single use. */
final class Evictor {
    private final Gang gang = new Gang();
    private final StateTransaction txn;
    private final Conflicts conflicts;
    private final CommitContext commitContext;

    Evictor(StateTransaction txn, Conflicts conflicts, CommitContext commitContext) {
        this.txn = txn;
        this.conflicts = conflicts;
        this.commitContext = commitContext;
    }

    /** Evicts, or adds a conflict. Does nothing for an allocation that is already releasing. */
    void evict(Eviction eviction) {
        AllocationRef ref = eviction.getAllocation();
        Optional<Allocation> found = txn.state().allocation(ref.getNode(), ref.getId());
        if (found.isEmpty()) {
            refuse(ConflictKind.CONFLICT_KIND_NOT_FOUND, ref, ref.getId(), "a live allocation");
        } else if (found.get().getEpoch() != ref.getEpoch()) {
            String epoch = Long.toString(found.get().getEpoch());
            refuse(ConflictKind.CONFLICT_KIND_EPOCH, ref, Long.toString(ref.getEpoch()), epoch);
        } else if (!commitContext.caller().mayTouch(found.get().getTenant())) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_TENANT,
                    ref.getNode(),
                    "tenant of allocation " + ref.getId(),
                    commitContext.caller().tenant(),
                    found.get().getTenant());
        } else if (found.get().getState() == AllocationState.ALLOCATION_STATE_HELD
                && !AllocationStates.isSpare(found.get())) {
            refuse(ConflictKind.CONFLICT_KIND_TAKEN, ref, "HELD", "no hold; it ends by its owner or in time");
        } else {
            evict(found.get(), reason(eviction), ignoresMinReady(eviction));
        }
    }

    /** The built-in scheduler is the only caller without a tenant. */
    private boolean ignoresMinReady(Eviction eviction) {
        return eviction.getIgnoreMinReady()
                && commitContext.caller().tenant().isEmpty()
                && txn.hasLevel(FeatureLevels.BOUNDED_MIN_READY);
    }

    private void evict(Allocation allocation, String reason, boolean ignoresMinReady) {
        switch (allocation.getState()) {
            case ALLOCATION_STATE_HELD -> txn.release(allocation, StoredText.SPARE_EVICTED.in(txn) + reason);
            case ALLOCATION_STATE_NOMINATED -> Nominations.withdraw(txn, allocation, reason);
            case ALLOCATION_STATE_BOUND -> {
                if (allocation.hasTask()) {
                    preempt(allocation, reason, ignoresMinReady);
                } else {
                    txn.move(allocation, AllocationState.ALLOCATION_STATE_RELEASING, "evicted: " + reason);
                }
            }
            default -> {
                // Already RELEASING.
            }
        }
    }

    private void preempt(Allocation allocation, String reason, boolean ignoresMinReady) {
        Job victim =
                txn.state().job(allocation.getTask().getJobUid()).orElseThrow().job();
        if (ignoresMinReady || conflicts.mayStop(victim)) {
            gang.preempt(txn, allocation.getTask(), reason);
        }
    }

    private String reason(Eviction eviction) {
        String by = "scheduler " + commitContext.scheduler();
        return eviction.getReason().isEmpty() ? by : by + ": " + eviction.getReason();
    }

    private void refuse(ConflictKind kind, AllocationRef ref, String value, String expected) {
        conflicts.add(kind, ref.getNode(), "allocation " + ref.getId(), value, expected);
    }
}
