package io.surestate.statemachine.resource;

import static io.surestate.statemachine.resource.ResourceKinds.QUEUE_SETTINGS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.ResourceAction;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SlurmEditionTest {
    private final TestCluster cluster = TestCluster.empty();
    private final ClusterQueueSettings.Builder file =
            ClusterQueueSettings.newBuilder().setStrictSlurm(true);

    @AfterEach
    void close() {
        cluster.close();
    }

    private void create(int level) {
        Envelope.Builder init = Commands.init().toBuilder();
        init.getInitClusterBuilder().setFeatureLevel(level);
        cluster.run(init.build());
    }

    private QueueSettings stored() {
        return cluster.state().meta().getQueueSettings();
    }

    private ResourceAction applyFile() {
        Envelope.Builder put = Envelope.newBuilder();
        put.getPutResourcesBuilder().addResources(QUEUE_SETTINGS.wrap(QUEUE_SETTINGS.admit(file.build())));
        return cluster.run(put.build()).getResources().getActions(0);
    }

    @Test
    void aNewClusterHasTheNewest() {
        create(FeatureLevels.NEWEST);
        assertThat(stored().getSlurmEdition()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "11, 2"})
    void anUpgradeKeepsTheEditionAndTheFileUnchanged(int level, int edition) {
        create(level);
        applyFile();
        assertThat(stored().hasSlurmEdition()).isFalse();

        cluster.run(Commands.raiseLevel(FeatureLevels.NEWEST));
        assertThat(applyFile()).isEqualTo(ResourceAction.RESOURCE_ACTION_UNCHANGED);
        file.setUserFairShare(true);
        assertThat(applyFile()).isEqualTo(ResourceAction.RESOURCE_ACTION_UPDATED);
        assertThat(stored().getSlurmEdition()).isEqualTo(edition);
    }

    @Test
    void aFileSetsTheEditionAndADeletionKeepsIt() {
        create(FeatureLevels.NEWEST);
        file.setSlurmEdition(1);
        assertThat(QUEUE_SETTINGS.levelOf(file.build())).isEqualTo(FeatureLevels.SLURM_EDITIONS);
        applyFile();

        Envelope.Builder delete = Envelope.newBuilder();
        delete.getDeleteResourcesBuilder()
                .addResourcesBuilder()
                .setKind("queuesettings")
                .setName("cluster");
        cluster.run(delete.build());
        assertThat(stored())
                .isEqualTo(QueueSettings.newBuilder().setSlurmEdition(1).build());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 4})
    void anUnknownEditionIsRefused(int edition) {
        file.setSlurmEdition(edition);
        assertThatThrownBy(this::applyFile).hasMessageContaining("slurmEdition: ");
    }
}
