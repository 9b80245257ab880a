package io.surestate.scheduler.cluster.rules;

import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanMode;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.CommitPlan;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Moves gangs off a drained node in place of the server's migration loop, so that the ledger's moves are a part of the histories. */
record Migration(Driver driver, Host drained) {
    void move(String uid) {
        Model model = Model.of(driver);
        model.gang(uid)
                .filter(gang -> gang.isOwn() && gang.running() && !gang.job().hasReplicaOf())
                .filter(gang -> gang.held().stream()
                        .allMatch(held -> driver.state()
                                .node(held.host().name())
                                .orElseThrow()
                                .ready()))
                .filter(gang -> (Held.nodes(gang.tasks()) & drained.bit()) != 0)
                .ifPresent(gang -> move(model, gang));
    }

    private void move(Model model, Gang gang) {
        GangPlacement.Builder move = GangPlacement.newBuilder()
                .setJobUid(gang.uid())
                .setGeneration(gang.job().getGeneration())
                .setAttempt(gang.status().getAttempt())
                .setMove("drain");
        for (Held held : gang.tasks()) {
            if (held.host().equals(drained)) {
                move.addEvictionsBuilder()
                        .getAllocationBuilder()
                        .setNode(drained.name())
                        .setId(held.id())
                        .setEpoch(driver.state()
                                .allocation(drained.name(), held.id())
                                .orElseThrow()
                                .getEpoch());
            }
        }
        if (commit(move)) {
            driver.history.note("  " + gang.name() + " shrinks or takes its spares");
            return;
        }
        Taker taker = Taker.whole(gang, Taker.Kind.MOVE, Slot::minimum);
        Trial.on(model, taker, model.inService & ~model.policy.closedNodes(gang, model.now, gang.limit()))
                .find(List.of(), 0)
                .ifPresent(hosts -> {
                    addPlacements(move, taker, hosts);
                    if (commit(move)) {
                        driver.history.note("  " + gang.name() + " moves to "
                                + hosts.stream().map(Host::name).toList());
                    }
                });
    }

    private void addPlacements(GangPlacement.Builder move, Taker taker, List<Host> hosts) {
        for (int i = 0; i < hosts.size(); i++) {
            NodeEntry node = driver.state().node(hosts.get(i).name()).orElseThrow();
            List<Claim> taken = Stream.concat(
                            node.allocations().stream()
                                    .filter(one -> !one.getTask().getJobUid().equals(move.getJobUid()))
                                    .map(Allocation::getClaim),
                            move.getPlacementsList().stream()
                                    .filter(one ->
                                            one.getNode().equals(node.node().getName()))
                                    .map(Placement::getClaim))
                    .toList();
            Slot slot = taker.slots().get(i);
            move.addPlacementsBuilder()
                    .setGroup(slot.group().getName())
                    .setIndex(slot.index())
                    .setNode(node.node().getName())
                    .setNodeEpoch(node.node().getStatus().getEpoch())
                    .setClaim(claim(slot.group(), taken));
        }
    }

    private static Claim claim(TaskGroup group, List<Claim> taken) {
        Amounts task = Amounts.of(group);
        Claim.Builder claim = Claim.newBuilder();
        if (Host.gigabits(group) > 0) {
            claim.addNicsBuilder().setNic(Host.NIC).setBitsPerSecond(Host.gigabits(group) * Host.GIGABIT);
        }
        IntStream.range(0, Host.CORES)
                .filter(id -> taken.stream()
                        .flatMap(one -> one.getCoresList().stream())
                        .noneMatch(core -> core.getCoreId() == id))
                .limit(task.cores())
                .forEach(id -> claim.addCoresBuilder().setCoreId(id).setMilli(1_000));
        IntStream.iterate(0, ordinal -> ordinal + 1)
                .filter(ordinal -> taken.stream()
                        .flatMap(one -> one.getDevicesList().stream())
                        .noneMatch(device -> device.getOrdinal() == ordinal))
                .limit(task.gpus())
                .forEach(
                        ordinal -> claim.addDevicesBuilder().setOrdinal(ordinal).setMilli(1_000));
        return claim.build();
    }

    private boolean commit(GangPlacement.Builder move) {
        Plan.Builder plan = Plan.newBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .setSeenRevision(driver.cluster.revision())
                .setMode(PlanMode.PLAN_MODE_PER_GROUP)
                .addGangs(move);
        Outcome outcome = driver.cluster.apply(
                Envelope.newBuilder().setCommitPlan(CommitPlan.newBuilder().setPlan(plan)));
        return outcome.getPlan().getConflictsCount() == 0;
    }
}
