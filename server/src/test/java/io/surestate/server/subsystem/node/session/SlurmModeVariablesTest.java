package io.surestate.server.subsystem.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.server.fixture.BatchCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlurmModeVariablesTest {
    @ParameterizedTest
    @CsvSource({"0.8.0, SLURM_SURESTATE_STRICT=1 SLURM_SURESTATE_EDITION=3", "0.9.0, SLURM_SURESTATE_EDITION=1"})
    void onlyAnAgentThatHasEditionsGetsTheThirdForAJobOfTheFirst(String agent, String variables) {
        BatchCluster cluster = new BatchCluster().startingNoTasks().node("n1", 4, agent);
        cluster.submit(
                "job",
                spec -> spec.getGroupsBuilder(0)
                        .addEnvBuilder()
                        .setName("SLURM_SURESTATE_EDITION")
                        .setValue("1"));

        assertThat(DesiredTasks.of(new GangRanks(cluster.server.state()), "n1", StartData.NONE)
                        .getTasks(0)
                        .getGroup()
                        .getEnvList())
                .map(variable -> variable.getName() + "=" + variable.getValue())
                .filteredOn(variable -> variable.startsWith("SLURM_"))
                .containsExactly(variables.split(" ", -1));
    }
}
