package io.surestate.bench.commit;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CommitPlanRequest;
import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.ReleaseAllocationsRequest;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.statemachine.state.value.Amounts;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ProcessCluster;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A worker of a {@link ClosedLoop} that claims its devices in one command if all are free, and releases them in the next. */
public final class ClaimReleaseLoop implements ClosedLoop.Worker {
    private static final AtomicLong CLAIMS = new AtomicLong();

    private final Sender sender;
    private final List<Placement> placements;

    /** The name of its allocations; empty = it has none. */
    private String claimed = "";

    private ClaimReleaseLoop(Sender sender, List<Placement> placements) {
        this.sender = sender;
        this.placements = placements;
    }

    /** Starts the simulated nodes that the load needs. */
    public static void startNodes(ProcessCluster cluster, Api api) throws InterruptedException {
        cluster.startFakeNodes("fake", DeviceSlots.NODES + "x" + DeviceSlots.DEVICES_PER_NODE);
        ReadyNodes.await(api, DeviceSlots.NODES);
    }

    public static ClosedLoop atLeader(Api api, int devices) {
        return atLeader(api, devices, CallStyle.STUBS);
    }

    public static ClosedLoop atLeader(Api api, int devices, CallStyle style) {
        LeaderTarget leader = LeaderTarget.of(api.client());
        List<Node> nodes = api.nodes().getNodesList();
        DeviceSlots slots = new DeviceSlots();
        return new ClosedLoop(() -> new ClaimReleaseLoop(
                new Sender(api.client(), leader, style),
                slots.take(devices).stream()
                        .map(slot -> placement(nodes.get(slot.node()), slot.ordinal()))
                        .toList()));
    }

    private static Placement placement(Node node, int device) {
        return Placement.newBuilder()
                .setNode(node.getName())
                .setNodeEpoch(node.getStatus().getEpoch())
                .setClaim(Claim.newBuilder()
                        .addDevices(DeviceShare.newBuilder().setOrdinal(device).setMilli(Amounts.WHOLE_MILLI)))
                .build();
    }

    @Override
    public void call(ClosedLoop.Completion completion) {
        if (claimed.isEmpty()) {
            claim(completion);
        } else {
            release(completion);
        }
    }

    private void claim(ClosedLoop.Completion completion) {
        claimed = "bench-claim-" + CLAIMS.incrementAndGet();
        CommitPlanRequest request = CommitPlanRequest.newBuilder()
                .setHeader(sender.header(claimed + "-c"))
                .setPlan(Plan.newBuilder()
                        .setScheduler("bench")
                        .addGangs(GangPlacement.newBuilder().setName(claimed).addAllPlacements(placements)))
                .build();
        sender.send(LedgerGrpc.getCommitPlanMethod(), request, completion.observer(CommitPlanResponse::getCommitted));
    }

    private void release(ClosedLoop.Completion completion) {
        ReleaseAllocationsRequest request = ReleaseAllocationsRequest.newBuilder()
                .setHeader(sender.header(claimed + "-r"))
                .setName(claimed)
                .build();
        claimed = "";
        sender.send(
                LedgerGrpc.getReleaseAllocationsMethod(),
                request,
                completion.observer(reply -> reply.getReleased() == placements.size()));
    }

    @Override
    public boolean canStop() {
        return claimed.isEmpty();
    }
}
