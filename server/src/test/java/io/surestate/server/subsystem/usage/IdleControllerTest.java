package io.surestate.server.subsystem.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.IdlePolicy;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.NotifyOn;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutTenant;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdleControllerTest {
    private static final IdlePolicy POLICY = IdlePolicy.newBuilder()
            .setWarnAfterMillis(60_000)
            .setCancelAfterMillis(80_000)
            .build();

    private final UsageCluster leader = new UsageCluster();
    private final BatchCluster cluster = leader.cluster;
    private final List<WebhookDelivery> sent = new ArrayList<>();
    private final IdleController controller =
            new IdleController(cluster.server.core().controllerContext(), leader.live, sent::add);

    private static Envelope.Builder create(TenantUpdate.Builder tenant) {
        return Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder().setCreate(true).setTenant(tenant));
    }

    /** Starts the job j in a child of a tenant with this policy, and returns its uid. */
    private String start(IdlePolicy policy) {
        cluster.run(create(TenantUpdate.newBuilder().setName("top").setIdlePolicy(policy)));
        cluster.run(create(TenantUpdate.newBuilder().setName("a").setParent("top")));
        return leader.submit("a", "j", 1).getUid();
    }

    private void pass(int seconds, String job, LiveUsage.Builder usage) {
        for (int i = 0; i < seconds && cluster.running().contains(job); i++) {
            leader.report(job, 0, usage);
            controller.poll();
            cluster.advanceSeconds(1);
        }
    }

    @Test
    void warnsAndCancelsOnlyAfterTheWholeNoticeHoweverLongTheJobWasIdle() {
        String uid = start(POLICY);
        pass(10, "j", UsageCluster.idle(59));
        assertThat(controller.warning(uid)).isEmpty();

        pass(15, "j", UsageCluster.idle(600));
        assertThat(controller.warning(uid))
                .isEqualTo("its devices have been idle for 10m; it will be cancelled in 10s unless it uses them");
        controller.begin(2);
        pass(15, "j", UsageCluster.idle(600));
        assertThat(cluster.phase("j")).as("a new leader warns again").isEqualTo("RUNNING");

        pass(10, "j", UsageCluster.idle(600));
        assertThat(cluster.phase("j")).isEqualTo("CANCELLED");
        assertThat(cluster.job("j").getStatus().getReason()).startsWith("idle policy:");
    }

    @Test
    void aWarningReachesMailRecipientsAndTheWebhooksThatAskForItOnce() {
        start(POLICY.toBuilder().clearCancelAfterMillis().build());
        cluster.submit("a", "notified", spec -> {
            spec.addNotifyBuilder().setUrl("mailto:ada@example.com").addEvents(NotifyOn.NOTIFY_ON_END);
            spec.addNotifyBuilder().setUrl("http://end").addEvents(NotifyOn.NOTIFY_ON_END);
            spec.addNotifyBuilder().setUrl("http://idle").addEvents(NotifyOn.NOTIFY_ON_IDLE);
            spec.getGroupsBuilder(0)
                    .getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(1);
        });

        pass(30, "notified", UsageCluster.idle(600));

        assertThat(sent)
                .extracting(WebhookDelivery::getUrl, WebhookDelivery::getEvent, WebhookDelivery::getReason)
                .containsExactly(
                        tuple("mailto:ada@example.com", "IDLE", "its devices have been idle for 10m"),
                        tuple("http://idle", "IDLE", "its devices have been idle for 10m"));
    }

    @Test
    void unknownUseEndsTheWarning() {
        String uid = start(POLICY);
        pass(15, "j", UsageCluster.idle(600));

        pass(30, "j", LiveUsage.newBuilder());

        assertThat(controller.warning(uid)).isEmpty();
        assertThat(cluster.phase("j")).isEqualTo("RUNNING");
    }

    @Test
    void cancelsNothingWithoutACancelTimeOrInOtherTenants() {
        String uid = start(POLICY.toBuilder().clearCancelAfterMillis().build());
        String other = leader.submit("b", "other", 1).getUid();
        leader.report("other", 0, UsageCluster.idle(600));

        pass(30, "j", UsageCluster.idle(600));

        assertThat(controller.warning(uid)).isEqualTo("its devices have been idle for 10m");
        assertThat(controller.warning(other)).isEmpty();
        assertThat(cluster.running()).containsExactly("j", "other");
    }

    @Test
    void aPolicyNeedsItsFeatureLevelAndAWarningBeforeTheEnd() {
        assertThat(new BatchCluster(FeatureLevels.IDLE_POLICY - 1)
                        .run(create(TenantUpdate.newBuilder().setName("a").setIdlePolicy(POLICY)))
                        .getRejected()
                        .getMessage())
                .startsWith("feature level");
        for (long warn : new long[] {-1, 0, POLICY.getCancelAfterMillis()}) {
            Tenant tenant = Tenant.newBuilder()
                    .setName("a")
                    .setIdlePolicy(POLICY.toBuilder().setWarnAfterMillis(warn))
                    .build();
            assertThatThrownBy(() -> ResourceKinds.TENANT.admit(tenant)).hasMessageStartingWith("idlePolicy.");
        }
    }
}
