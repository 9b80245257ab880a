package io.surestate.server.subsystem.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.Heartbeat;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.ServerMessage;
import io.surestate.api.v1.Settings;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FreezeCluster;
import io.surestate.log.v1.PutResources;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.replication.commit.CommandOutcome;
import io.surestate.server.subsystem.node.session.AgentLink;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Settings change on a leader that has agents and jobs. */
class SettingsTest {
    private static final long SHORT_LEASE_MILLIS = 3_000;

    private final LoneServer server = new LoneServer();
    private final Agent agent = new Agent();

    private final class Agent implements AgentLink {
        private long heartbeatMillis;
        private long grantedMillis;
        private long leaseEndMillis;
        private long sentMillis;
        private long sequence;
        private boolean connected;

        @Override
        public void send(ServerMessage message) {
            if (message.hasWelcome()) {
                connected = true;
                heartbeatMillis = message.getWelcome().getHeartbeatMillis();
            } else if (message.hasHeartbeatAck()) {
                grantedMillis = message.getHeartbeatAck().getLeaseMillis();
                leaseEndMillis = Math.max(leaseEndMillis, sentMillis + grantedMillis);
            }
        }

        @Override
        public void refuse(Refused reason) {
            connected = false;
        }

        void connect() {
            server.core().agents().hello(this, LoneServer.hello("n1", "i", 4));
            server.settle();
        }

        void beat() {
            sentMillis = server.core().clock().millis();
            server.core()
                    .agents()
                    .heartbeat(
                            this, Heartbeat.newBuilder().setSequence(++sequence).build());
            server.settle();
        }
    }

    private void lead(boolean withController) {
        if (withController) {
            server.core().controllers().add(new SettingsController(server.core().controllerContext()));
        }
        server.log().lead(1);
        server.settle();
        agent.connect();
        agent.beat();
    }

    private void submit(Envelope.Builder command) {
        CompletableFuture<CommandOutcome> done = server.core().commit().submit(command.build());
        server.settle();
        assertThat(done.join().outcome().getRejected().getMessage()).isEmpty();
    }

    private void apply(UnaryOperator<ClusterSettings.Builder> change) {
        ClusterSettings present = ResourceKinds.SETTINGS.in(server.state()).get("cluster");
        ClusterSettings admitted =
                ResourceKinds.SETTINGS.admit(change.apply(present.toBuilder()).build());
        submit(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.SETTINGS.wrap(admitted))));
    }

    /** Cluster time at which the silent node is declared lost. */
    private long lossMillis() {
        for (int step = 0;
                step < 1_000 && server.node("n1").getStatus().getState() != NodeState.NODE_STATE_LOST;
                step++) {
            server.advance(100);
        }
        assertThat(server.node("n1").getStatus().getState()).isEqualTo(NodeState.NODE_STATE_LOST);
        return server.core().clock().millis();
    }

    @Test
    void aNodeIsNotLostWhileALeaseOfTheOldLengthLasts() {
        lead(true);
        apply(settings -> settings.setLeaseMillis(SHORT_LEASE_MILLIS).setLeaseMarginMillis(100));
        assertThat(server.state().meta().getSettings().getLeaseMillis()).isEqualTo(SHORT_LEASE_MILLIS);
        assertThat(lossMillis()).isGreaterThanOrEqualTo(agent.leaseEndMillis + LoneServer.MARGIN_MILLIS);
    }

    @Test
    void changesBackAndForthDoNotAddUp() {
        lead(true);
        for (int round = 0; round < 4; round++) {
            apply(settings -> settings.setLeaseMillis(40_000));
            agent.beat();
            apply(settings -> settings.setLeaseMillis(20_000));
        }
        assertThat(lossMillis())
                .isBetween(
                        agent.leaseEndMillis + LoneServer.MARGIN_MILLIS,
                        agent.leaseEndMillis + 2 * LoneServer.MARGIN_MILLIS);
    }

    @Test
    void aLeaseThatGrowsDuringAFreezeIsWaitedFor() {
        lead(true);
        submit(Envelope.newBuilder().setFreezeCluster(FreezeCluster.newBuilder().setForMillis(20_000)));
        apply(settings -> settings.setLeaseMillis(40_000));
        agent.beat();
        assertThat(lossMillis()).isGreaterThanOrEqualTo(agent.leaseEndMillis + LoneServer.MARGIN_MILLIS);
    }

    @Test
    void afterThatASilentNodeIsLostSooner() {
        lead(true);
        apply(settings -> settings.setLeaseMillis(SHORT_LEASE_MILLIS));
        for (long passed = 0; passed < LoneServer.LEASE_MILLIS; passed += LoneServer.HEARTBEAT_MILLIS) {
            server.advance(LoneServer.HEARTBEAT_MILLIS);
            agent.beat();
        }
        assertThat(lossMillis()).isBetween(agent.leaseEndMillis, agent.sentMillis + LoneServer.LEASE_MILLIS);
    }

    @Test
    void untilTheSecondPutLeasesAreShortAndTheWaitForALossIsLong() {
        lead(false);
        apply(settings -> settings.setLeaseMillis(SHORT_LEASE_MILLIS));
        agent.beat();
        assertThat(agent.grantedMillis).isEqualTo(SHORT_LEASE_MILLIS);
        assertThat(lossMillis()).isGreaterThan(agent.sentMillis + LoneServer.LEASE_MILLIS);
    }

    @Test
    void aLongerLeaseIsGrantedAndWaitedFor() {
        lead(false);
        apply(settings -> settings.setLeaseMillis(30_000));
        agent.beat();
        assertThat(agent.grantedMillis).isEqualTo(30_000);
        assertThat(lossMillis()).isGreaterThan(agent.leaseEndMillis);
    }

    @Test
    void agentsReconnectForANewHeartbeatIntervalAndAreNotSuspected() {
        lead(true);
        server.advance(900);
        apply(settings -> settings.setHeartbeatMillis(200));
        server.advance(300);
        assertThat(agent.connected).isFalse();
        assertThat(server.node("n1").getStatus().getState()).isEqualTo(NodeState.NODE_STATE_READY);
        agent.connect();
        assertThat(agent.heartbeatMillis).isEqualTo(200);
    }

    @Test
    void aShorterReservationDelayAppliesToAJobThatAlreadyWaits() {
        lead(true);
        apply(settings -> settings.setReserveAfterMillis(3_600_000));
        server.submit(LoneServer.job("runs", 1, 3_000));
        server.submit(LoneServer.job("large", 1, 4_000));
        server.advance(1_500);
        assertThat(startsAtOnce("before")).isTrue();

        apply(settings -> settings.setReserveAfterMillis(1_000));
        server.advance(100);
        assertThat(startsAtOnce("after")).isFalse();
    }

    private boolean startsAtOnce(String job) {
        server.submit(LoneServer.job(job, 1, 250));
        server.advance(100);
        return !server.state()
                .liveJob("default", job)
                .orElseThrow()
                .tasks()
                .get(0)
                .getNode()
                .isEmpty();
    }

    @Test
    void aConfiguredValueThatDiffersIsReported() {
        Settings effective = Settings.newBuilder()
                .setLeaseMillis(60_000)
                .setHeartbeatMillis(500)
                .build();
        Settings configured = effective.toBuilder()
                .setLeaseMillis(30_000)
                .setHeartbeatMillis(NodeLimits.HEARTBEAT_MILLIS_DEFAULT)
                .build();
        assertThat(IgnoredKeys.ofSettings(configured, effective))
                .singleElement()
                .asString()
                .contains("lease: 30s has no effect", "1m");
        assertThat(IgnoredKeys.ofServers(List.of("s2", "s4"), List.of("s1", "s2")))
                .singleElement()
                .asString()
                .contains("s4");
    }
}
