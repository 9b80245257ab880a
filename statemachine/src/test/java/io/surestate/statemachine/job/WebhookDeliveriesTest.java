package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NotifyOn;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WebhookDeliveriesTest {
    private final TestCluster cluster = TestCluster.with("n1");

    @AfterEach
    void close() {
        cluster.close();
    }

    private String runAtLevel(int level) {
        cluster.run(Commands.raiseLevel(level));
        JobSpec.Builder spec = Commands.gang(1).toBuilder();
        for (int twice = 0; twice < 2; twice++) {
            spec.addNotifyBuilder()
                    .setUrl("https://hooks.example.org/all")
                    .addAllEvents(List.of(NotifyOn.NOTIFY_ON_START, NotifyOn.NOTIFY_ON_END));
        }
        spec.addNotifyBuilder().setUrl("https://hooks.example.org/failures").addEvents(NotifyOn.NOTIFY_ON_FAIL);
        String uid = cluster.start("train", spec.build()).getUid();
        assertThat(stored()).isEmpty();
        cluster.reportAll(uid, TaskState.TASK_STATE_RUNNING);
        return uid;
    }

    private Collection<WebhookDelivery> stored() {
        return ResourceKinds.DELIVERY.in(cluster.state()).values();
    }

    @Test
    void deliveriesOutliveTheirJobInTheOrderOfTheirEvents() {
        cluster.reportAll(runAtLevel(FeatureLevels.STORED_DELIVERIES), TaskState.TASK_STATE_SUCCEEDED);
        assertThat(cluster.state().jobs()).isEmpty();
        assertThat(stored()).extracting(WebhookDelivery::getEvent).containsExactly("STARTED", "SUCCEEDED");

        WebhookDelivery first = stored().iterator().next();
        assertThat(ResourceKinds.DELIVERY.visible(cluster.state(), first, Commands.TENANT))
                .isPresent();
        assertThat(ResourceKinds.DELIVERY.visible(cluster.state(), first, "other"))
                .isEmpty();
    }

    @Test
    void aLaterChangeOfTheJobDoesNotBringADeletedDeliveryBack() {
        String uid = runAtLevel(FeatureLevels.STORED_DELIVERIES);
        DeleteResources.Builder delete = DeleteResources.newBuilder();
        delete.addResourcesBuilder().setKind("delivery").setName(uid + "-0-begin");
        cluster.run(Envelope.newBuilder().setDeleteResources(delete).build());

        cluster.run(Commands.cancel("train"));
        assertThat(stored()).isEmpty();
        cluster.reportAll(uid, TaskState.TASK_STATE_CANCELLED);
        assertThat(stored()).extracting(WebhookDelivery::getEvent).containsExactly("CANCELLED");
    }

    @Test
    void theLevelBeforeStoresNone() {
        cluster.reportAll(runAtLevel(FeatureLevels.STORED_DELIVERIES - 1), TaskState.TASK_STATE_SUCCEEDED);
        assertThat(cluster.state().jobs()).isEmpty();
        assertThat(stored()).isEmpty();
    }
}
