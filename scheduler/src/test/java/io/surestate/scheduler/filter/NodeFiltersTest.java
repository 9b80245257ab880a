package io.surestate.scheduler.filter;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.START;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.estimate.Explainer;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Each filter keeps a job off nodes, and names itself in the explanation. */
class NodeFiltersTest {
    private final TestCluster cluster = new TestCluster().nodes(2, "h", 8).nodes(1, "a", 8);

    private void run(String name, int tasks, Consumer<TaskGroup.Builder> constraints) {
        Job.Builder job = job("t", name, tasks, 1, HOUR);
        job.getSpecBuilder().getGroupsBuilder(0).getResourcesBuilder().setCpuMillicores(1_000);
        constraints.accept(job.getSpecBuilder().getGroupsBuilder(0));
        cluster.run(job);
    }

    private JobExplanation explain(String name) {
        return Explainer.explain(cluster.snapshot(name), cluster.live(name));
    }

    private static List<String> excluding(JobExplanation why) {
        return why.getConstraintsList().stream()
                .filter(effect -> effect.getExcludedNodes() > 0)
                .map(effect -> effect.getConstraint() + ": " + effect.getDetail() + ": " + effect.getExcludedNodes())
                .toList();
    }

    @Test
    void exclusiveTasksNeedIdleNodesAndLeaveNothingOfThem() {
        run("small", 1, group -> group.addNodeSelector("name=a-0"));
        run("whole", 2, group -> group.setExclusive(true));
        run("beside", 1, group -> {});
        run("waits", 1, group -> group.setExclusive(true));
        JobExplanation why = explain("waits");

        assertThat(cluster.nodesOf("whole")).containsExactlyInAnyOrder("h-0", "h-1");
        assertThat(cluster.nodesOf("beside")).containsExactly("a-0");
        assertThat(excluding(why)).containsExactly("cpu: 1 cpu free: 2", "exclusive: idle: 3");
        assertThat(why.getReason()).contains("the next needs an idle node of its own");
        assertThat(why.getBindingConstraint()).isEqualTo("exclusive");
        assertThat(why.getSuggestion()).isEqualTo("drop exclusive");
    }

    @Test
    void aSelectorThatNoNodeMatchesIsNamed() {
        run("waits", 1, group -> group.addNodeSelector("zone==b"));
        JobExplanation why = explain("waits");

        assertThat(excluding(why)).containsExactly("nodeSelector: matching zone==b: 3");
        assertThat(why.getReason()).contains("no schedulable node has the labels or device model zone=b");
        assertThat(why.getBindingConstraint()).isEqualTo("nodeSelector");
        assertThat(why.getSuggestion()).isEqualTo("drop nodeSelector");
    }

    @Test
    void aTrustedJobWaitsForAVerdict() {
        run("waits", 1, group -> group.setTrusted(true));

        JobExplanation why = explain("waits");

        assertThat(excluding(why)).containsExactly("trusted: a valid attestation verdict: 3");
        assertThat(why.getReason()).contains("no suitable node has a valid attestation verdict");
        assertThat(why.getBindingConstraint()).isEqualTo("trusted");
        assertThat(why.getWaitsForList()).singleElement().asString().contains("attestation verdict");
    }

    @Test
    void aReservationIsBlamedIfTheJobFitsWithoutIt() {
        cluster.reserve(AdvanceReservation.newBuilder()
                .setName("firmware")
                .addNodes("a-0")
                .setStartMillis(START)
                .setDurationMillis(HOUR));
        run("waits", 1, group -> group.addNodeSelector("name=a-0"));
        JobExplanation why = explain("waits");

        assertThat(excluding(why))
                .last()
                .asString()
                .startsWith("reservation: outside reservation firmware")
                .endsWith(": 1");
        assertThat(why.getReason()).contains("it cannot use reservation firmware");
        assertThat(why.getBindingConstraint()).isEqualTo("reservation");
    }

    @Test
    void aGroupIsReducedToTheFieldsOfItsFilters() {
        TaskGroup filtered = TaskGroup.newBuilder()
                .addNodeSelector("a")
                .setExclusive(true)
                .setAllDevices(true)
                .build();
        TaskGroup whole = filtered.toBuilder().setName("g").addCommand("train").build();
        TaskGroup.Builder rest = whole.toBuilder();
        NodeFilters.of(whole).forEach(filter -> filter.removeFrom(rest));

        assertThat(NodeFilters.fieldsOf(whole).build()).isEqualTo(filtered);
        assertThat(rest.build())
                .isEqualTo(
                        TaskGroup.newBuilder().setName("g").addCommand("train").build());
    }

    @Test
    void aGpuTaskWaitsWhileTheDevicesAreNotReady() {
        List.of("h-0", "h-1", "a-0").forEach(node -> cluster.conditions(node, "nvlink-fabric"));
        run("waits", 1, group -> {});
        run("cpu", 1, group -> group.getResourcesBuilder().clearDevices());
        JobExplanation why = explain("waits");

        assertThat(cluster.runningNames()).containsExactly("cpu");
        assertThat(excluding(why)).containsExactly("deviceCondition: without the condition nvlink-fabric: 3");
        assertThat(why.getBindingConstraint()).isEqualTo("deviceCondition");
        assertThat(cluster.reason("waits"))
                .contains("3 nodes with devices that are not ready (nvlink-fabric on a-0: repair it)");
        assertThat(why.getWaitsForList()).singleElement().asString().contains("nvlink-fabric on a-0");

        cluster.conditions("h-1");
        cluster.settle();
        assertThat(cluster.nodesOf("waits")).containsExactly("h-1");
    }

    @Test
    void aMissingCdiSpecKeepsOnlyContainersOffTheNode() {
        List.of("h-0", "h-1", "a-0").forEach(node -> cluster.conditions(node, "cdi", "discovery/plugin-x"));
        run("container", 1, group -> group.setImage("/images/a"));
        run("host", 1, group -> {});

        assertThat(cluster.runningNames()).containsExactly("host");
        assertThat(cluster.reason("container")).contains("cdi on a-0");
    }

    @Test
    void anIdleNodeWhoseDevicesAreNotReadyIsNotWhatAJobWaitsFor() {
        cluster.conditions("a-0", "imex");
        run("all", 16, group -> group.getResourcesBuilder().clearCpuMillicores());
        run("waits", 1, group -> {});

        assertThat(cluster.nodesOf("all")).hasSize(16).doesNotContain("a-0");
        assertThat(cluster.reason("waits"))
                .contains("the next would start with 1 device more on h-")
                .contains("imex on a-0");
    }
}
