package io.surestate.server.subsystem.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobType;
import io.surestate.api.v1.Service;
import io.surestate.scheduler.view.PlacementViews;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicaDomainsTest {
    private final ServiceCluster at = new ServiceCluster(0);

    /** Node n lies in rack n modulo 4. */
    ReplicaDomainsTest() {
        IntStream.range(0, 16)
                .forEach(node -> at.node(
                        spec -> spec.addDomainsBuilder().setLevel("rack").setName("r" + node % 4)));
    }

    private List<List<Integer>> start(int replicas, int tasks, JobType type) {
        Service.Builder service = ServiceCluster.spec("v1", replicas);
        service.getTemplateBuilder().setType(type).getGroupsBuilder(0).setCount(tasks);
        at.start(service);
        return at.ready().stream()
                .map(replica -> at.cluster.tasks(replica.getName()).stream()
                        .map(task -> Integer.parseInt(task.getNode().substring(1)) % 4)
                        .distinct()
                        .toList())
                .toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"JOB_TYPE_UNSPECIFIED", "JOB_TYPE_AI_TRAINING"})
    void eachReplicaHasARackOfItsOwnAndNoReservationCountsOnItsEnd(JobType type) {
        start(2, 2, type);
        assertThat(start(4, 2, type)).containsExactlyInAnyOrder(List.of(0), List.of(1), List.of(2), List.of(3));
        ClusterState state = at.cluster.view().state();
        assertThat(state.node("n0").orElseThrow().allocations())
                .isNotEmpty()
                .noneMatch(held -> PlacementViews.ends(state, held));
    }

    @Test
    void replicasOfOneTaskShareThreeRacksUntilTheseAreFull() {
        assertThat(start(6, 1, JobType.JOB_TYPE_UNSPECIFIED).stream().flatMap(List::stream))
                .containsExactlyInAnyOrder(0, 0, 1, 1, 2, 2);
        assertThat(start(13, 1, JobType.JOB_TYPE_UNSPECIFIED)).containsOnlyOnce(List.of(3));
    }
}
