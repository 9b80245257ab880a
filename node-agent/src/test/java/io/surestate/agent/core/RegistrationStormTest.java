package io.surestate.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.core.AgentLink.Events;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.TaskScript;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.api.v1.AgentMessage;
import io.surestate.api.v1.HeartbeatAck;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.ServerMessage;
import io.surestate.api.v1.Welcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many agents against one overloaded leader, in virtual time. The leader works off one queue, in order of arrival. */
@Tag("agent")
@Tag("smoke")
class RegistrationStormTest {
    private static final int AGENTS = 100;
    private static final long LEASE_MILLIS = 20_000;
    private static final long HEARTBEAT_COST_MILLIS = 5;
    private static final long STEP_MILLIS = 50;

    private final Deque<Received> queue = new ArrayDeque<>();
    private long now = 1_000_000;
    private long lastRegistrationMillis;

    private record Received(Link link, long stream, AgentMessage message) {}

    private final class Link implements AgentLink {
        private Events events;

        @Override
        public void open(long stream, Events events) {
            this.events = events;
        }

        @Override
        public void send(long stream, AgentMessage message) {
            queue.add(new Received(this, stream, message));
        }

        @Override
        public void close(long stream, boolean failed) {}
    }

    /** The leader needs 8, 12 or 16 s to register all agents, which is longer than they wait for a healthy one. */
    @ParameterizedTest
    @ValueSource(longs = {80, 120, 160})
    void agentsSettleWithALeaderThatIsSlowToRegisterThem(long registrationCostMillis) {
        List<AgentCore> agents =
                IntStream.range(0, AGENTS).mapToObj(this::agent).toList();
        long credit = 0;
        for (long end = now + 120_000; now < end; now += STEP_MILLIS) {
            agents.forEach(agent -> agent.poll(now));
            credit = queue.isEmpty() ? 0 : credit + STEP_MILLIS;
            while (credit > 0 && !queue.isEmpty()) {
                Received next = queue.remove();
                credit -= next.message().hasHello() ? registrationCostMillis : HEARTBEAT_COST_MILLIS;
                next.link().events.message(next.stream(), answer(next.message()), now);
            }
        }
        assertThat(agents).allMatch(agent -> agent.leaseDeadlineMillis() > now + LEASE_MILLIS / 2);
        assertThat(now - lastRegistrationMillis).isGreaterThan(60_000);
    }

    private ServerMessage answer(AgentMessage message) {
        ServerMessage.Builder answer = ServerMessage.newBuilder();
        if (message.hasHello()) {
            lastRegistrationMillis = now;
            answer.setWelcome(Welcome.newBuilder().setEpoch(now));
        } else {
            answer.setHeartbeatAck(HeartbeatAck.newBuilder()
                    .setSequence(message.getHeartbeat().getSequence())
                    .setLeaseMillis(LEASE_MILLIS));
        }
        return answer.build();
    }

    private AgentCore agent(int number) {
        NodeSnapshot snapshot = NodeSnapshot.of(NodeSpec.getDefaultInstance());
        return new AgentCore(
                new AgentIdentity("c", "n" + number, "id" + number, "boot", "inc", "v"),
                new AgentCore.Parts(
                        new Link(),
                        new TaskRunner(new SimulatedDriver(task -> new TaskScript.Run(0, 0, 0)), List.of()),
                        new FakeWatchdog(),
                        request -> {},
                        () -> snapshot,
                        Optional::empty,
                        new Random(number)),
                0);
    }
}
