package io.surestate.statemachine.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.QueueSettings;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SettingLevelTest {
    @Test
    void eachOptionalSettingOfTheQueueHasALevel() {
        assertThat(QueueSettings.getDescriptor().getFields().stream()
                        .filter(FieldDescriptor::hasPresence)
                        .map(field -> QueueSettings.newBuilder()
                                .setField(field, field.getDefaultValue())
                                .build())
                        .map(settings -> SettingLevel.highestIn(settings).orElseThrow()))
                .containsExactlyInAnyOrder(SettingLevel.values());
    }

    @Test
    void theHighestLevelComesFirst() {
        assertThat(Stream.of(SettingLevel.values()).map(SettingLevel::level).toList())
                .isSortedAccordingTo(Comparator.reverseOrder());
    }

    @Test
    void aLongestWaitOfZeroIsKeptAndNeedsItsLevel() {
        ClusterQueueSettings admitted = ResourceKinds.QUEUE_SETTINGS.admit(
                ClusterQueueSettings.newBuilder().setMaxDomainWaitMillis(0).build());
        assertThat(admitted.hasMaxDomainWaitMillis()).isTrue();
        assertThat(ResourceKinds.QUEUE_SETTINGS.levelOf(admitted)).isEqualTo(13);
    }

    @Test
    void aMinimumRunTimeNeedsItsLevelAndAClassKeepsItsZero() {
        ClusterQueueSettings settings = ResourceKinds.QUEUE_SETTINGS.admit(
                ClusterQueueSettings.newBuilder().setMinRunMillis(60_000).build());
        JobClass jobClass = ResourceKinds.JOB_CLASS.admit(
                JobClass.newBuilder().setName("scavenge").setMinRunMillis(0).build());

        assertThat(settings.getMinRunMillis()).isEqualTo(60_000);
        assertThat(ResourceKinds.QUEUE_SETTINGS.levelOf(settings)).isEqualTo(13);
        assertThat(ResourceKinds.JOB_CLASS.levelOf(jobClass)).isEqualTo(13);
        assertThatThrownBy(() -> ResourceKinds.QUEUE_SETTINGS.admit(
                        settings.toBuilder().setMinRunMillis(-1).build()))
                .hasMessageContaining("minRunTime");
        assertThatThrownBy(() -> ResourceKinds.JOB_CLASS.admit(
                        jobClass.toBuilder().setMinRunMillis(Long.MAX_VALUE).build()))
                .hasMessageContaining("minRunTime");
    }
}
