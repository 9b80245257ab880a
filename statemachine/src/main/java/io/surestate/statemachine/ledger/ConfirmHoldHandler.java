package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.HeldGang;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanResult;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.log.v1.ConfirmHold;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.job.JobAllocations;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.ImexChannels;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Confirms a hold: binds all its allocations or none. On a conflict the hold stays active. */
public final class ConfirmHoldHandler {
    public Outcome decide(StateTransaction txn, Caller caller, ConfirmHold command) {
        return Holds.find(txn, caller, command.getHold())
                .map(hold -> Holds.refusalIfOver(txn, hold).orElseGet(() -> confirm(txn, caller, hold, command)))
                .orElseGet(() -> Holds.notFound(txn, caller, command.getHold()));
    }

    private static Outcome confirm(StateTransaction txn, Caller caller, Hold hold, ConfirmHold command) {

        List<Allocation> held = txn.state().heldBy(hold.getId());
        List<PlanConflict> conflicts =
                conflicts(txn, caller, hold, held, ExternalLimits.of(txn, caller, command.getWindowStartsList(), 0));
        if (!conflicts.isEmpty()) {
            return Outcomes.plan(PlanResult.newBuilder()
                    .setRevision(txn.index())
                    .setHold(hold)
                    .addAllConflicts(new ConflictAdvice(txn).ofHold(conflicts))
                    .build());
        }
        for (HeldGang gang : hold.getGangsList()) {
            bind(txn, gang, held);
        }
        return Outcomes.plan(PlanResult.newBuilder()
                .setRevision(txn.index())
                .setHold(Holds.end(txn, hold, HoldState.HOLD_STATE_CONFIRMED))
                .build());
    }

    private static void bind(StateTransaction txn, HeldGang gang, List<Allocation> held) {
        List<Allocation> allocations = Holds.of(gang, held);
        if (gang.getJobUid().isEmpty()) {
            allocations.forEach(allocation -> txn.move(allocation, AllocationState.ALLOCATION_STATE_BOUND, ""));
        } else {
            JobEntry entry = txn.state().job(gang.getJobUid()).orElseThrow();
            JobAllocations.bind(txn, entry, allocations);
        }
    }

    private static List<PlanConflict> conflicts(
            StateTransaction txn, Caller caller, Hold hold, List<Allocation> held, Optional<ExternalLimits> limits) {
        List<PlanConflict> found = new ArrayList<>();
        for (int i = 0; i < hold.getGangsCount(); i++) {
            HeldGang gang = hold.getGangs(i);
            Conflicts conflicts = new Conflicts(txn, i, gang.getJobUid());
            if (!gang.getJobUid().isEmpty()) {
                checkJob(txn, caller, hold, gang, conflicts);
            }
            boolean open = conflicts.none();
            List<Allocation> own = Holds.of(gang, held);
            for (int position = 0; position < own.size(); position++) {
                conflicts.aboutPlacement(position);
                checkAllocation(txn, own.get(position), open, conflicts);
            }
            if (txn.hasLevel(FeatureLevels.NAMED_CHANNELS) && conflicts.none()) {
                ChannelDomainCheck.ofHeld(txn.state(), own, conflicts);
            }
            if (conflicts.none()) {
                limits.ifPresent(rules -> rules.checkHeld(txn, gang, own, conflicts));
            }
            found.addAll(conflicts.list());
        }
        return found;
    }

    private static void checkJob(StateTransaction txn, Caller caller, Hold hold, HeldGang gang, Conflicts conflicts) {
        Optional<JobEntry> entry = txn.state().job(gang.getJobUid());
        if (entry.isEmpty()) {
            conflicts.add(ConflictKind.CONFLICT_KIND_NOT_FOUND, "job", gang.getJobUid(), "a live job");
        } else {
            new GangCheck(conflicts).check(entry.get().job(), gang, hold.getScheduler(), caller, txn);
        }
    }

    /** The node may have registered again since the hold was made, with other hardware. */
    private static void checkAllocation(
            StateTransaction txn, Allocation allocation, boolean jobWaits, Conflicts conflicts) {
        NodeEntry node = txn.state().node(allocation.getNode()).orElseThrow();
        if (jobWaits && allocation.hasTask() && !stillOpen(txn, allocation.getTask())) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_JOB,
                    "task",
                    allocation.getTask().getGroup() + "/" + allocation.getTask().getIndex(),
                    conflicts.text(StoredText.UNALLOCATED_TASK));
            return;
        }
        Optional<DeviceShare> unhealthy = allocation.getClaim().getDevicesList().stream()
                .filter(share -> node.quarantined(share.getOrdinal()))
                .findFirst();
        if (!NodeEligibility.check(conflicts, node, txn.state().meta().getFeatureLevel())) {
            return;
        }
        if (unhealthy.isPresent()) {
            conflicts.quarantined(allocation.getNode(), unhealthy.get().getOrdinal());
            return;
        }
        if (!ImexChannels.isStillRight(txn.state(), allocation)) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_NODE,
                    allocation.getNode(),
                    "IMEX channel",
                    Integer.toString(allocation.getImexChannel().getNumber()),
                    "the one that only its job has in the node's NVLink domain");
            return;
        }
        for (DomainAmount amount : txn.state().domains().of(node.node())) {
            if (amount.need(node.node(), allocation) > 0 && (amount.excess() > 0 || amount.isStale())) {
                conflicts.add(
                        ConflictKind.CONFLICT_KIND_NODE,
                        allocation.getNode(),
                        amount.label(),
                        "exceeded or stale",
                        "one that admits starts");
                return;
            }
        }
        Placement placement = Placement.newBuilder()
                .setNode(allocation.getNode())
                .setClaim(allocation.getClaim())
                .build();
        boolean same = new ClaimForm(conflicts).check(placement, node)
                && group(txn, allocation)
                        .map(group -> txn.hasLevel(FeatureLevels.ALL_DEVICES)
                                ? new ClaimCheck(conflicts, txn).check(placement, group, node)
                                : new ClaimCheck(conflicts, txn).check(placement, group.getResources(), node))
                        .orElse(true);
        if (same) {
            FitCheck fit = new FitCheck(conflicts, allocation.getId());
            boolean there = fit.check(allocation.getClaim(), node, node.capacityFor(allocation));
            if (there) {
                var _ = fit.ofCluster(
                        allocation.getClaim(),
                        txn.state(),
                        txn.state().consumables().capacityFor(allocation));
            }
        }
    }

    /** A gang that grew since the hold was made may already have allocated this task. */
    private static boolean stillOpen(StateTransaction txn, TaskRef ref) {
        JobEntry entry = txn.state().job(ref.getJobUid()).orElseThrow();
        return GangSlots.isOpen(txn.state(), entry, ref.getGroup(), ref.getIndex(), ref.getAttempt());
    }

    private static Optional<TaskGroup> group(StateTransaction txn, Allocation allocation) {
        return txn.state()
                .job(allocation.getTask().getJobUid())
                .flatMap(entry -> entry.group(allocation.getTask().getGroup()));
    }
}
