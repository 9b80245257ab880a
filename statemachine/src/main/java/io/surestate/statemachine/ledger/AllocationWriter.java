package io.surestate.statemachine.ledger;

import io.surestate.api.GroupSize;
import io.surestate.api.task.CheckpointLocations;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskRef;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.SharedVolumes;
import io.surestate.statemachine.job.Tasks;
import io.surestate.statemachine.job.failure.LeaseExpiryPolicy;
import io.surestate.statemachine.state.ConsumableTable;
import io.surestate.statemachine.state.DomainAmount;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.Amounts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Validates the placements of one gang and creates their allocations, skipping those with a conflict. Single use. */
final class AllocationWriter {
    private final StateTransaction txn;
    private final CommitContext commitContext;
    private final AllocationState state;
    private final Conflicts conflicts;
    private final ClaimForm form;
    private final ClaimCheck claims;
    private final FitCheck fit;
    private final List<Allocation> placed = new ArrayList<>();

    /** @param state of the new allocations */
    AllocationWriter(StateTransaction txn, CommitContext commitContext, AllocationState state, Conflicts conflicts) {
        this.txn = txn;
        this.commitContext = commitContext;
        this.state = state;
        this.conflicts = conflicts;
        this.form = new ClaimForm(conflicts);
        this.claims = new ClaimCheck(conflicts, txn);
        this.fit = new FitCheck(conflicts, commitContext.firstOwnId());
    }

    /** Allocations under the gang's name. */
    List<Allocation> named(GangPlacement gang) {
        Collection<Label> labels = txn.hasLevel(FeatureLevels.LEASES) ? commitContext.labelsOf(gang) : List.of();
        for (int i = 0; i < gang.getPlacementsCount(); i++) {
            conflicts.aboutPlacement(i);
            Placement placement = assigned(gang.getPlacements(i));
            usable(placement, false)
                    .filter(node -> form.check(placement, node)
                            && takesSomething(placement)
                            && fits(placement.getClaim(), node))
                    .ifPresent(node -> put(
                            node,
                            Resources.getDefaultInstance(),
                            allocation(placement)
                                    .setTenant(commitContext.caller().tenant())
                                    .setName(gang.getName())
                                    .addAllLabels(labels)
                                    .setOnLeaseEnd(LeaseEnd.LEASE_END_KEEP)));
        }
        conflicts.aboutTheGang();
        return placed;
    }

    /** One allocation per placement, in order; for the next attempt if the current one is stopping. Each has its seniority. */
    List<Allocation> tasks(GangPlacement gang, JobEntry entry, List<String> seniorities) {
        GangSlots allocations = new GangSlots(txn.state(), entry, conflicts);
        ImexChoice channels = ImexChoice.of(txn, gang, entry, conflicts);
        for (int i = 0; i < gang.getPlacementsCount(); i++) {
            conflicts.aboutPlacement(i);
            Placement placement = assigned(gang.getPlacements(i));
            String seniority = seniorities.get(i);
            allocations.open(placement).ifPresent(group -> place(placement, group, entry, channels, seniority));
        }
        conflicts.aboutTheGang();
        allocations.checkComplete();
        if (conflicts.none()) {
            fit.ofSharedVolume(txn.state(), entry.job());
        }
        return placed;
    }

    private void place(Placement placement, TaskGroup group, JobEntry entry, ImexChoice channels, String seniority) {
        Job job = entry.job();
        boolean anew = job.getStatus().getPhase() == JobPhase.JOB_PHASE_RESTARTING;
        int ofJob = job.getStatus().getAttempt() + (anew ? 1 : 0);
        int attempt = entry.task(group.getName(), placement.getIndex())
                .map(task -> anew ? Tasks.nextAttempt(entry, task, ofJob) : task.getAttempt())
                .orElse(ofJob);
        boolean spare = GroupSize.isSpare(group, placement.getIndex());
        usable(
                        placement,
                        state == AllocationState.ALLOCATION_STATE_BOUND
                                && Cordons.areIgnoredBy(txn.state(), job.getUid()))
                .filter(node -> form.check(placement, node)
                        && (GroupSize.independent(group) || seesCheckpoints(job, node.node()))
                        && (txn.hasLevel(FeatureLevels.BATCH_JOBS)
                                ? claims.check(placement, group, node)
                                : claims.check(placement, group.getResources(), node))
                        && fits(placement.getClaim(), node))
                .ifPresent(node -> put(
                        node,
                        SharedVolumes.request(job.getSpec(), group),
                        channels.addTo(allocation(placement), node.node())
                                .addAllPooled(
                                        SharedVolumes.amount(txn, job).stream().toList())
                                .setTenant(job.getTenant())
                                .setSeniority(seniority)
                                .setSegmentPort(SegmentPorts.choose(txn, entry, node))
                                .setState(
                                        spare && state == AllocationState.ALLOCATION_STATE_BOUND
                                                ? AllocationState.ALLOCATION_STATE_HELD
                                                : state)
                                .setTask(TaskRef.newBuilder()
                                        .setJobUid(job.getUid())
                                        .setGroup(group.getName())
                                        .setIndex(placement.getIndex())
                                        .setAttempt(attempt))
                                .setOnLeaseEnd(LeaseExpiryPolicy.effective(job.getSpec()))));
    }

    private boolean seesCheckpoints(Job job, Node node) {
        boolean elsewhere = CheckpointLocations.areOnOtherDisk(job, node.getName(), node.getSpec());
        if (elsewhere) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_NODE,
                    node.getName(),
                    "node",
                    node.getName(),
                    job.getStatus().getCheckpointLocation().getNode() + ", whose disk has the job's checkpoints");
        }
        return !elsewhere;
    }

    private Placement assigned(Placement placement) {
        Claim claim = placement.getClaim();
        return claim.getCountablesCount() + claim.getClusterCountablesCount() == 0
                ? placement
                : placement.toBuilder()
                        .setClaim(txn.state().consumables().assigned(claim))
                        .build();
    }

    private Optional<NodeEntry> usable(Placement placement, boolean ignoresCordon) {
        String name = placement.getNode();
        Optional<NodeEntry> node = txn.state().node(name);
        if (node.isEmpty()) {
            conflicts.add(ConflictKind.CONFLICT_KIND_NOT_FOUND, name, "node", name, "a node that registered");
            return node;
        }
        long epoch = node.get().node().getStatus().getEpoch();
        // A node whose agent has never registered has no epoch that a plan could name.
        boolean hasEpoch = epoch != 0 || !txn.hasLevel(FeatureLevels.STATE_BEFORE_EPOCH);
        if (hasEpoch && placement.getNodeEpoch() != epoch) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_NODE,
                    name,
                    "node epoch",
                    Long.toString(placement.getNodeEpoch()),
                    Long.toString(epoch));
            return Optional.empty();
        }
        int level = txn.state().meta().getFeatureLevel();
        boolean exempt = ignoresCordon && node.get().schedulableIgnoringCordonAt(level);
        return exempt || NodeEligibility.check(conflicts, node.get(), level) ? node : Optional.empty();
    }

    private boolean takesSomething(Placement placement) {
        boolean some = !Amounts.of(placement.getClaim()).isNothing()
                || placement.getClaim().getClusterCountablesCount() > 0;
        if (!some) {
            conflicts.add(
                    ConflictKind.CONFLICT_KIND_CLAIM,
                    placement.getNode(),
                    "claim",
                    "empty",
                    "cores, memory, devices or links");
        }
        return some;
    }

    private boolean fits(Claim claim, NodeEntry node) {
        boolean nominated = state == AllocationState.ALLOCATION_STATE_NOMINATED;
        ConsumableTable all = txn.state().consumables();
        return fit.check(claim, node, nominated ? node.nominable() : node.free())
                && fit.ofCluster(claim, txn.state(), nominated ? all.nominable() : all.free());
    }

    private Allocation.Builder allocation(Placement placement) {
        Allocation.Builder allocation = Allocation.newBuilder()
                .setId(txn.nextId())
                .setNode(placement.getNode())
                .setState(state)
                .setEpoch(txn.index())
                .setClaim(placement.getClaim())
                .setCreatedMillis(txn.timestampMillis())
                .setChangedMillis(txn.wallMillis())
                .setScheduler(commitContext.scheduler())
                .setPrincipal(commitContext.caller().principal())
                .setHold(commitContext.hold());
        return placement.hasTelemetry() ? allocation.setTelemetry(placement.getTelemetry()) : allocation;
    }

    private void put(NodeEntry node, Resources request, Allocation.Builder allocation) {
        boolean nominated = state == AllocationState.ALLOCATION_STATE_NOMINATED;
        if (!txn.hasLevel(FeatureLevels.DOMAIN_AMOUNTS)
                || fit.ofDomains(
                        txn.state(),
                        node,
                        request,
                        allocation,
                        nominated ? DomainAmount::nominable : DomainAmount::free)) {
            placed.add(txn.put(allocation));
        }
    }
}
