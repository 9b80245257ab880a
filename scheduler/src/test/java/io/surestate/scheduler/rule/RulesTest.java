package io.surestate.scheduler.rule;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Classification;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TypeRules;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.PlacementView;
import io.surestate.scheduler.PlacementView.NodeOffer;
import io.surestate.scheduler.capacity.ClusterConsumables;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeRowBuilder;
import io.surestate.scheduler.policy.Policies;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RulesTest {
    private final DefaultScheduler scheduler =
            new DefaultScheduler("default", new Policies().named("bestfit").orElseThrow(), new SplittableRandom(1));

    @Test
    void whatWasNotSaidIsAsInANewCluster() {
        Rules rules = rules(JobType.JOB_TYPE_HPC, Rule.LOAD, 5);
        assertThat(rules.of(JobType.JOB_TYPE_HPC).of(Rule.LOAD)).isEqualTo(5);
        assertThat(rules.of(JobType.JOB_TYPE_HPC).counts(Rule.NUMA)).isTrue();
        assertThat(rules.of(JobType.JOB_TYPE_BATCH)).isEqualTo(Rules.STANDARD.of(JobType.JOB_TYPE_BATCH));
        assertThat(Rules.STANDARD.count(Rule.UPLINK)).isFalse();
    }

    @Test
    void aSignCountsWhatTheTypeOfTheJobSaysItDoes() {
        List<NodeOffer> nodes = List.of(
                node("a", "r1", Rule.LOAD), node("b", "r1", Rule.NETWORK, Rule.POWER), node("c", "r2", Rule.UPLINK));
        assertThat(nodes(nodes, Rules.STANDARD, 1)).containsExactly("c");
        List<NodeOffer> busy = nodes.subList(0, 2);
        assertThat(nodes(busy, Rules.STANDARD, 1)).containsExactly("a");
        assertThat(nodes(busy, rules(JobType.JOB_TYPE_BATCH, Rule.LOAD, 3), 1)).containsExactly("b");
        assertThat(nodes(nodes, rules(JobType.JOB_TYPE_BATCH, Rule.UPLINK, 3), 1))
                .containsExactly("a");
    }

    @Test
    void howTasksLieToEachOtherIsARuleToo() {
        List<NodeOffer> nodes = List.of(node("a", "r1"), node("b", "r1"), node("c", "r2"), node("d", "r2"));
        assertThat(nodes(nodes, Rules.STANDARD, 2)).containsExactly("a", "a");
        assertThat(nodes(nodes, rules(JobType.JOB_TYPE_BATCH, Rule.APART, 1), 2))
                .containsExactly("a", "c");
    }

    @Test
    void theClassificationSelectsTheRules() {
        assertThat(placed(service(group("w", 2, 1_000)))).containsExactly("a", "b");
    }

    @Test
    void aGangThatFitsOnlyAsBatchStartsWhateverItsClassification() {
        JobSpec.Builder spec = service(group("small", 2, 2_000)).addGroups(group("whole", 1, 4_000));
        assertThat(placed(spec)).containsExactly("b", "b", "a");
    }

    private static TaskGroup group(String name, int tasks, long millicores) {
        return TaskGroup.newBuilder()
                .setName(name)
                .setCount(tasks)
                .setResources(Resources.newBuilder().setCpuMillicores(millicores))
                .build();
    }

    private static JobSpec.Builder service(TaskGroup group) {
        return JobSpec.newBuilder()
                .setType(JobType.JOB_TYPE_BATCH)
                .setClassification(Classification.newBuilder().setType(JobType.JOB_TYPE_SERVICE))
                .addGroups(group);
    }

    private List<String> placed(JobSpec.Builder spec) {
        PlacementView view = new PlacementView(1, List.of(node("a", "r1"), node("b", "r2")));
        return scheduler.place(view, List.of(new PendingGang("j", 1, 1, spec.build()))).plan().getGangsList().stream()
                .flatMap(gang -> gang.getPlacementsList().stream())
                .map(Placement::getNode)
                .toList();
    }

    private static Rules rules(JobType type, Rule rule, int weight) {
        return Rules.of(List.of(TypeRules.newBuilder()
                .setType(type)
                .addWeights(RuleWeight.newBuilder().setRule(rule.word()).setWeight(weight))
                .build()));
    }

    private List<String> nodes(List<NodeOffer> offers, Rules rules, int tasks) {
        PendingGang gang = new PendingGang(
                "j",
                1,
                1,
                JobSpec.newBuilder()
                        .setType(JobType.JOB_TYPE_BATCH)
                        .addGroups(TaskGroup.newBuilder()
                                .setName("w")
                                .setCount(tasks)
                                .setResources(Resources.newBuilder().setCpuMillicores(1_000)))
                        .build());
        PlacementView view = new PlacementView(1, offers, ClusterConsumables.NONE, rules, Optional.empty());
        return scheduler.place(view, List.of(gang)).plan().getGangs(0).getPlacementsList().stream()
                .map(Placement::getNode)
                .toList();
    }

    private static NodeOffer node(String name, String rack, Rule... pressure) {
        return new NodeOffer(
                name,
                List.of(),
                List.of(Domain.newBuilder().setLevel("rack").setName(rack).build()),
                () -> {
                    NodeRowBuilder row =
                            NodeRow.builder(name).pressure(Set.of(pressure)).memory(1 << 20);
                    for (int core = 0; core < 4; core++) {
                        row.core(core, 1_000);
                    }
                    return row.build();
                });
    }
}
