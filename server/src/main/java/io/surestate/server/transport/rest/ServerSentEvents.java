package io.surestate.server.transport.rest;

import io.surestate.api.v1.WatchResponse;
import io.surestate.server.transport.http.JsonReplies;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Encodes the messages of watches. It keeps the last small one, since many watchers get the same. Thread-safe. */
final class ServerSentEvents {
    static final int SMALL_BYTES_MAX = 32 << 10;

    private volatile @Nullable Encoded last;

    private record Encoded(WatchResponse message, ByteBuffer event) {}

    ByteBuffer encode(WatchResponse message) {
        Encoded known = last;
        if (known != null && known.message().equals(message)) {
            return known.event().duplicate();
        }
        String id = message.getResumeToken().isEmpty() ? "" : "id: " + message.getResumeToken() + "\n";
        ByteBuffer event = JsonReplies.encode(id + "data: ", message, "\n\n");
        if (event.remaining() <= SMALL_BYTES_MAX) {
            last = new Encoded(message, event.duplicate());
        }
        return event;
    }
}
