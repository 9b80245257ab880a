package io.surestate.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Countable;
import io.surestate.api.v1.CountableUse;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.PendingGang.Joined;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.PlacementView.Reserved;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeRowBuilder;
import io.surestate.scheduler.policy.Policies;
import io.surestate.scheduler.rule.Rules;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** What the whole cluster has of consumable things bounds what is placed, wherever it is placed. */
class StockTest {
    private static final String ANSYS = "licenses/ansys";

    private final DefaultScheduler scheduler =
            new DefaultScheduler("default", new Policies().named("surestate").orElseThrow(), new SplittableRandom(1));

    @Test
    void gangsGetWhatThereIsOneAfterAnotherAndTheReasonNamesWhatIsFree() {
        Schedule schedule = scheduler.place(view(5), List.of(gang("a", 3, 3), gang("b", 3, 3)));
        assertThat(schedule.plan().getGangsList()).extracting("jobUid").containsExactly("a");
        assertThat(schedule.plan().getGangs(0).getPlacementsList())
                .extracting(Placement::getClaim)
                .allMatch(claim -> claim.getCountablesList().equals(List.of(licenses(1))));
        assertThat(schedule.reasons()).containsEntry("b", "licenses/ansys: 3 (free: 2 of 20)");
    }

    @Test
    void anElasticGangStartsWithAsManyTasksAsThereAreLicencesFor() {
        Schedule schedule = scheduler.place(view(5), List.of(gang("a", 2, 8)));
        assertThat(schedule.plan().getGangs(0).getPlacementsCount()).isEqualTo(5);
    }

    @Test
    void aRunningGangGrowsNoFurtherThanThereAreLicences() {
        PendingGang more = new PendingGang(
                "a",
                1,
                1,
                gang("a", 2, 8).variants(),
                List.of(new Joined("w", 0, "n0", List.of(), Set.of()), new Joined("w", 1, "n0", List.of(), Set.of())));
        Schedule schedule = scheduler.place(view(3), List.of(more));
        assertThat(schedule.plan().getGangs(0).getPlacementsList())
                .extracting(Placement::getIndex)
                .containsExactly(2, 3, 4);
    }

    @Test
    void whatIsKeptForOneGangIsNotForOthers() {
        scheduler.show(view(5));
        assertThat(scheduler.take(gang("b", 1, 1), NodeScope.ALL.without(new Reserved(Set.of(), Set.of(ANSYS)))))
                .isEmpty();
        assertThat(scheduler.take(gang("a", 1, 1), NodeScope.ALL)).isPresent();
    }

    @Test
    void whereNodesAreMissingTooTheReasonNamesBoth() {
        Schedule schedule = scheduler.place(view(1), List.of(gang("a", 30, 30)));
        assertThat(schedule.reasons().get("a"))
                .startsWith("licenses/ansys: 30 (free: 1 of 20); group w: 16 of 30 tasks fit");
    }

    @Test
    void amountsBeyondAllBoundsDoNotOverflow() {
        TaskGroup group = TaskGroup.newBuilder()
                .setName("w")
                .setCount(10_000)
                .setResources(Resources.newBuilder().addCountables(licenses(1L << 53)))
                .build();
        PendingGang huge =
                new PendingGang("a", 1, 1, JobSpec.newBuilder().addGroups(group).build());
        assertThat(scheduler.place(view(5), List.of(huge)).reasons().get("a")).startsWith("licenses/ansys: ");
    }

    private static Countable licenses(long amount) {
        return Countable.newBuilder().setName(ANSYS).setAmount(amount).build();
    }

    private static PendingGang gang(String uid, int fewest, int count) {
        TaskGroup group = TaskGroup.newBuilder()
                .setName("w")
                .setCount(count)
                .setMinCount(fewest)
                .setResources(Resources.newBuilder().setCpuMillicores(1_000).addCountables(licenses(1)))
                .build();
        return new PendingGang(uid, 1, 1, JobSpec.newBuilder().addGroups(group).build());
    }

    private static PlacementView view(long free) {
        List<NodeOffer> nodes = List.of(node("n0"), node("n1"));
        ClusterConsumables consumables = ClusterConsumables.of(List.of(CountableUse.newBuilder()
                .setName(ANSYS)
                .setTotal(20)
                .setHeld(20 - free)
                .setFree(free)
                .build()));
        return new PlacementView(1, nodes, consumables, Rules.STANDARD, Optional.empty());
    }

    private static NodeOffer node(String name) {
        return new NodeOffer(name, 1, List.of(), () -> {
            NodeRowBuilder row = NodeRow.builder(name).memory(1 << 20);
            for (int core = 0; core < 8; core++) {
                row.core(core, 1_000);
            }
            return row.build();
        });
    }
}
