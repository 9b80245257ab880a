package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.PortNames;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnvVar;
import io.surestate.server.fixture.BatchCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TaskPortsTest {
    private final BatchCluster cluster = new BatchCluster().startingNoTasks();

    private DesiredTask task(String node, String job) {
        return DesiredTasks.of(new GangRanks(cluster.server.state()), node, StartData.NONE).getTasksList().stream()
                .filter(task -> task.getJobName().equals(job))
                .findFirst()
                .orElseThrow();
    }

    private Map<String, String> variables(String node, String job) {
        return task(node, job).getGroup().getEnvList().stream()
                .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
    }

    @Test
    void aTaskThatJoinsKnowsItsOwnPortsAndThoseOfRankZero() {
        cluster.node("n1", 1, node -> node.setMasterPorts("100-105"));
        cluster.submit(
                "ray",
                spec -> spec.addAllPorts(List.of("agent-http", "resv-0", "resv-1"))
                        .getGroupsBuilder(0)
                        .setCount(2)
                        .setMinCount(1));
        cluster.node("n2", 1, node -> node.setMasterPorts("200-205"));
        cluster.advanceSeconds(120);

        assertThat(variables("n2", "ray"))
                .containsEntry("SURESTATE_PORT_AGENT_HTTP", "203")
                .containsEntry("SURESTATE_MASTER_PORT_AGENT_HTTP", "103")
                .containsEntry("SLURM_STEP_RESV_PORTS", "204-205");
    }

    @Test
    void aTaskWithoutItsPortsDoesNotStart() {
        cluster.node("n1", 2, node -> node.setMasterPorts("100-103"));
        cluster.submit("first", spec -> spec.addPorts("a").addPorts("b"));
        cluster.submit("late", spec -> spec.addPorts("a"));

        assertThat(task("n1", "first").getStartError()).isEmpty();
        assertThat(task("n1", "late").getStartError()).contains("no room for 1 port", "masterPorts");
        assertThat(variables("n1", "late")).doesNotContainKey("SURESTATE_PORT_A");
    }

    @Test
    void refusesNamesThatGiveNoDistinctVariablesAndTooMany() {
        for (List<String> names : List.of(
                List.of("a", "a"),
                List.of("a_b"),
                List.of("A"),
                List.of("8080"),
                PortNames.numbered(JobLimits.PORTS_MAX + 1))) {
            assertThatThrownBy(() -> cluster.submit("job", spec -> spec.addAllPorts(names)))
                    .hasMessageContaining("ports");
        }
    }
}
