package io.surestate.server.subsystem.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Hello;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.fixture.NoAgent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UplinksTest {
    private static final long SECOND = 1_000_000_000;

    private final LoneServer server = LoneServer.leading();
    private final Uplinks uplinks = new Uplinks();
    private int ofN1;

    @BeforeEach
    void register() {
        register("n1", "r1");
        register("n2", "r1");
        register("n3", "r2");
        server.settle();
    }

    private void register(String node, String rack) {
        Hello.Builder hello = LoneServer.hello(node, "i", 1).toBuilder();
        hello.getSpecBuilder().addDomains(Domain.newBuilder().setLevel("rack").setName(rack));
        server.core().agents().hello(new NoAgent(), hello.build());
    }

    private boolean busyAfter(int milliOfN1, long nanos) {
        ofN1 = milliOfN1;
        uplinks.check(server.state().nodes(), nanos, node -> node.equals("n1") ? ofN1 : 500);
        return uplinks.isBusy("n2");
    }

    @Test
    void aDomainIsBusyByTheMeanOfItsNodesAndStaysSoForAWhile() {
        assertThat(busyAfter(600, SECOND)).isFalse();
        assertThat(busyAfter(800, 2 * SECOND)).isTrue();
        assertThat(busyAfter(500, 3 * SECOND)).isTrue();
        assertThat(busyAfter(300, 4 * SECOND)).isFalse();
        assertThat(busyAfter(900, 4 * SECOND + 1)).isFalse();
    }

    @Test
    void oneNodeAloneSharesNoUplink() {
        uplinks.check(server.state().nodes(), SECOND, node -> 1_000);
        assertThat(uplinks.isBusy("n1")).isTrue();
        assertThat(uplinks.isBusy("n3")).isFalse();
    }
}
