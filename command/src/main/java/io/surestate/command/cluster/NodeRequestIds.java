package io.surestate.command.cluster;

import io.surestate.api.limits.ApiLimits;
import io.surestate.command.CliException;
import java.util.List;
import java.util.stream.IntStream;

/** Derives the request ids of a command that sends a request for each node. Pure. */
public final class NodeRequestIds {
    private NodeRequestIds() {}

    /** The first node uses the given id, and the others append their index to it. An empty id stays empty. */
    public static List<String> of(String requestId, int nodes) {
        String suffix = "." + (nodes - 1);
        if (nodes > 1 && requestId.length() + suffix.length() > ApiLimits.REQUEST_ID_CHARS_MAX) {
            throw CliException.usage("--request-id: " + requestId + " (expected: " + suffix.length()
                    + " characters less, each node's number is added)");
        }
        return IntStream.range(0, nodes)
                .mapToObj(i -> requestId.isEmpty() || i == 0 ? requestId : requestId + "." + i)
                .toList();
    }
}
