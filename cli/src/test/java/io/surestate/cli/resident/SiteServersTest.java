package io.surestate.cli.resident;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.client.Endpoint;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class SiteServersTest {
    private final AtomicReference<String> named = new AtomicReference<>("a:1,b:1");
    private final AtomicLong nanos = new AtomicLong();
    private final SiteServers site = new SiteServers(() -> Endpoint.parseList(named.get()), nanos::get);

    private boolean contains(String servers) {
        return site.containsAll(Endpoint.parseList(servers));
    }

    @Test
    void everyServerOfACommandMustBeTheSites() {
        assertThat(contains("b:1")).isTrue();
        assertThat(contains("a:1,c:1")).isFalse();
        assertThat(contains("a:2")).isFalse();
    }

    @Test
    void followsServersThatJoinAndLeave() {
        assertThat(contains("a:1")).isTrue();
        named.set("b:1,c:1");
        assertThat(contains("c:1")).isTrue();
        named.set("b:1");
        nanos.set(SiteServers.AGE_MAX.toNanos());
        assertThat(contains("c:1")).isFalse();
    }
}
