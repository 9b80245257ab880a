package io.surestate.server.transport.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerSentEventsTest {
    @Test
    void watchersOfOneRevisionShareAnEventOnlyIfTheirMessagesAreEqual() {
        ServerSentEvents events = new ServerSentEvents();
        for (String node : List.of("a", "a", "a", "b", "a")) {
            WatchResponse message = WatchResponse.newBuilder()
                    .setRevision(7)
                    .setResumeToken("t")
                    .addEvents(WatchEvent.newBuilder().setNodeRemoved(node))
                    .build();

            assertThat(StandardCharsets.UTF_8.decode(events.encode(message)).toString())
                    .startsWith("id: t\ndata: {")
                    .contains("\"nodeRemoved\":\"" + node + "\"")
                    .endsWith("}\n\n");
        }
    }
}
