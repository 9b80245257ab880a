package io.surestate.testkit.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.FreeAmounts;
import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.client.FreeResources;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.Amounts;
import io.surestate.statemachine.state.value.ConsumableAmounts;
import io.surestate.statemachine.state.value.Ids;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The client library's figures against the ledger's own, after every step of random histories of one node. */
class FreeResourcesTest {
    private final Random random = new Random(1);
    private ClusterState state = ClusterState.empty();

    /** Other hardware each time, so that the node also shrinks under its allocations. */
    private Node node() {
        Node.Builder node = Node.newBuilder().setName("n").setId("n");
        NodeSpec.Builder spec = node.getSpecBuilder().setMemoryBytes(capacity());
        spec.addNumaBuilder().addCoreIds(0).addCoreIds(1 + random.nextInt(2));
        spec.addDevicesBuilder().setOrdinal(0);
        spec.addDevicesBuilder().setOrdinal(1);
        spec.addDevicesBuilder().setOrdinal(2).setParentPlusOne(random.nextInt(3));
        spec.addNicsBuilder().setName("x").setBitsPerSecond(capacity());
        spec.addLinksBuilder().setFromOrdinal(1).setBitsPerSecond(capacity());
        spec.addLinksBuilder().setToOrdinal(1).setBitsPerSecond(capacity());
        spec.addStorageBuilder().setName("x").setCapacityBytes(capacity());
        spec.addCountablesBuilder().setName("x").setAmount(capacity());
        NodeStatus.Builder status = node.getStatusBuilder().setState(NodeState.NODE_STATE_READY);
        switch (random.nextInt(5)) {
            case 0 -> status.addQuarantinedBuilder().setOrdinal(random.nextInt(3));
            case 1 -> status.getCordonBuilder().setDrain(random.nextBoolean());
            case 2 -> status.addConditionsBuilder().setName(Names.DISK_CONDITION);
            case 3 -> status.addConditionsBuilder().setName("other");
            default -> status.setState(NodeState.NODE_STATE_SUSPECTED);
        }
        return node.build();
    }

    private int capacity() {
        return 300 + random.nextInt(2_000);
    }

    private int share() {
        return 1 + random.nextInt(300);
    }

    private Claim claim() {
        Claim.Builder claim = Claim.newBuilder().setMemoryBytes(share());
        claim.addCoresBuilder().setCoreId(random.nextInt(3)).setMilli(share());
        claim.addDevicesBuilder().setOrdinal(random.nextInt(3)).setMilli(share());
        claim.addNicsBuilder().setNic("x").setBitsPerSecond(share());
        claim.addLinksBuilder().setToOrdinal(1).setBitsPerSecond(share());
        claim.addStorageBuilder().setStorage("x").setBytes(share());
        claim.addCountablesBuilder().setName("x").setAmount(share());
        return claim.build();
    }

    private NodeEntry ledger() {
        return state.node("n").orElseThrow();
    }

    private FreeResources client() {
        return FreeResources.of(ledger().node(), ledger().allocations());
    }

    private void allocate(int step, AllocationState as) {
        Claim claim = claim();
        boolean nominated = as == AllocationState.ALLOCATION_STATE_NOMINATED;
        if ((nominated ? ledger().nominable() : ledger().free()).covers(Amounts.of(claim))) {
            FreeResources foreseen = client().minus(claim);
            state = state.apply(new Change.AllocationPut(Allocation.newBuilder()
                    .setId(Ids.of(step, 0))
                    .setName("a" + step)
                    .setNode("n")
                    .setState(as)
                    .setClaim(claim)
                    .build()));
            assertAgrees(nominated ? client() : foreseen);
        }
    }

    private void release(Allocation allocation) {
        state = state.apply(
                allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND
                        ? new Change.AllocationPut(allocation.toBuilder()
                                .setState(AllocationState.ALLOCATION_STATE_RELEASING)
                                .build())
                        : new Change.AllocationRemoved(allocation.toBuilder()
                                .setState(AllocationState.ALLOCATION_STATE_RELEASED)
                                .build()));
    }

    private static List<Number> figures(FreeAmounts free) {
        List<Number> all =
                new ArrayList<>(List.of(free.memoryBytes(), free.nic("x"), free.storage("x"), free.consumable("x")));
        for (int id = 0; id < 4; id++) {
            all.add(free.coreMilli(id));
            all.add(free.deviceMilli(id));
        }
        return all;
    }

    private void assertAgrees(FreeResources free) {
        assertThat(figures(free)).isEqualTo(figures(ledger().free()));
        assertThat(free.link(1, 0)).isEqualTo(ledger().free().named().of(ConsumableAmounts.linkName(0, 1)));
        assertThat(free.schedulable()).isEqualTo(ledger().schedulable());
    }

    @Test
    void agreesWithTheLedger() {
        state = state.apply(new Change.NodePut(node()));
        int mostStates = 0;
        for (int step = 1; step < 2_000; step++) {
            switch (random.nextInt(5)) {
                case 0 -> state = state.apply(new Change.NodePut(node()));
                case 1 -> allocate(step, AllocationState.ALLOCATION_STATE_BOUND);
                case 2 -> allocate(step, AllocationState.ALLOCATION_STATE_HELD);
                case 3 -> allocate(step, AllocationState.ALLOCATION_STATE_NOMINATED);
                default -> ledger().allocations().stream().findFirst().ifPresent(this::release);
            }
            assertAgrees(client());
            mostStates = Math.max(mostStates, (int) ledger().allocations().stream()
                    .map(Allocation::getState)
                    .distinct()
                    .count());
        }
        assertThat(mostStates).as("allocation states on the node at once").isEqualTo(4);
    }
}
