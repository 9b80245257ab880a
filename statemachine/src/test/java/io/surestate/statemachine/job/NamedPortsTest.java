package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NamedPortsTest {
    private final TestCluster cluster = TestCluster.with();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void register(String node, String ports) {
        cluster.run(Commands.register(
                Commands.hello(node).setSpec(Commands.nodeSpec().setMasterPorts(ports))));
    }

    private void nodes(String... ranges) {
        cluster.run(Commands.raiseLevel(FeatureLevels.NAMED_PORTS));
        IntStream.range(0, ranges.length).forEach(at -> register("n" + (at + 1), ranges[at]));
    }

    private static JobSpec.Builder twoPorts(int tasks, long millicores) {
        return Commands.gang(tasks, millicores, 1).addPorts("a").addPorts("b");
    }

    private String start(String name, JobSpec.Builder spec) {
        return cluster.start(name, spec.build()).getUid();
    }

    private List<Integer> ports(String uid, int index) {
        Task task = cluster.task(uid, index);
        Allocation held = cluster.state()
                .allocation(task.getNode(), task.getAllocationId())
                .orElseThrow();
        return IntStream.range(held.getFirstPort(), held.getFirstPort() + held.getPortCount())
                .boxed()
                .toList();
    }

    @Test
    void noPortIsGivenTwiceWhetherNamedOrMasterPort() {
        nodes("100-139");
        List<Integer> all = new ArrayList<>();
        for (int number = 0; number < 20; number++) {
            String uid = start("j" + number, twoPorts(1, 10));
            all.addAll(ports(uid, 0));
            all.add(cluster.job(uid).getStatus().getMasterPort());
        }
        assertThat(all).hasSizeGreaterThan(28).doesNotHaveDuplicates().allMatch(port -> port >= 100 && port <= 139);
    }

    @Test
    void portsStayReservedUntilTheTaskHasStopped() {
        nodes("100-103");
        String first = start("first", twoPorts(1, 10));
        cluster.reportAll(first, TaskState.TASK_STATE_RUNNING);
        cluster.run(Commands.cancel(first));
        String early = start("early", twoPorts(1, 10));
        assertThat(ports(early, 0)).isEmpty();
        cluster.reportAll(early, TaskState.TASK_STATE_FAILED);
        cluster.reportAll(first, TaskState.TASK_STATE_CANCELLED);
        assertThat(ports(start("next", twoPorts(1, 10)), 0)).containsExactly(102, 103);
    }

    @Test
    void aGangGetsPortsThatAllItsNodesHave() {
        nodes("100-199", "198-200");
        String none = start("none", twoPorts(2, 4_000));
        assertThat(List.of(ports(none, 0), ports(none, 1))).containsOnly(List.of());
        cluster.reportAll(none, TaskState.TASK_STATE_FAILED);
        register("n2", "196-200");
        String uid = start("gang", twoPorts(2, 4_000));
        assertThat(List.of(ports(uid, 0), ports(uid, 1))).containsOnly(List.of(198, 199));
    }

    @Test
    void nodesWithSeparateRangesEachGiveTheirOwnPortsFromLevel14() {
        nodes("100-103", "200-203");
        String old = start("old", twoPorts(2, 4_000));
        assertThat(List.of(ports(old, 0), ports(old, 1))).containsOnly(List.of());
        cluster.reportAll(old, TaskState.TASK_STATE_FAILED);
        cluster.run(Commands.raiseLevel(FeatureLevels.SEPARATE_PORT_RANGES));
        String uid = start("gang", twoPorts(2, 4_000));
        assertThat(List.of(ports(uid, 0), ports(uid, 1)))
                .containsExactlyInAnyOrder(List.of(102, 103), List.of(202, 203));
    }

    @Test
    void tasksThatJoinShareThePortsOfTheirNode() {
        nodes("100-103");
        JobSpec.Builder spec = twoPorts(6, 1_000);
        spec.getGroupsBuilder(0).setMinCount(1);
        String uid = start("elastic", spec);
        register("n2", "200-203");
        cluster.place(uid);
        assertThat(ports(uid, 0)).containsExactly(102, 103);
        assertThat(List.of(ports(uid, 4), ports(uid, 5))).containsOnly(List.of(202, 203));
    }

    @Test
    void aTaskThatMovesToASpareGetsPortsThere() {
        nodes("100-103", "100-103", "300-303");
        JobSpec.Builder spec = twoPorts(2, 4_000);
        spec.getGroupsBuilder(0).setMinCount(1).setSpares(1);
        String uid = start("elastic", spec.setOnLeaseEnd(LeaseEnd.LEASE_END_STOP));
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        cluster.loseNode("n2");
        assertThat(ports(uid, 1)).containsExactly(302, 303);
    }

    @Test
    void reservesNothingBelowTheLevel() {
        cluster.run(Commands.raiseLevel(FeatureLevels.NAMED_PORTS - 1));
        register("n1", "100-199");
        assertThat(ports(start("job", twoPorts(1, 10)), 0)).isEmpty();
    }
}
