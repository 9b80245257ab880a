package io.surestate.command.connect;

import io.surestate.client.Endpoint;
import io.surestate.client.discovery.ServerAddresses;
import io.surestate.command.Caller;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Lets a command in a task find the servers that have replaced those of the task's start. */
public final class NodeServers {
    private NodeServers() {}

    /**
     * Returns the node's present servers if the given ones are outdated.
     *
     * @param file is the value of {@link ServerAddresses#FILE_VARIABLE}, which is empty outside a task
     */
    public static List<Endpoint> update(List<Endpoint> given, String file, Caller caller) {
        return read(file, caller).map(known -> known.update(given)).orElse(given);
    }

    /** Returns whether these are servers of the task's own cluster. */
    static boolean include(List<Endpoint> servers, String file, Caller caller) {
        return read(file, caller)
                .filter(known -> known.present().containsAll(servers))
                .isPresent();
    }

    private static Optional<ServerAddresses> read(String file, Caller caller) {
        try {
            return file.isEmpty() || caller.status(Path.of(file)).isEmpty()
                    ? Optional.empty()
                    : Optional.of(ServerAddresses.parse(caller.read(Path.of(file), ServerAddresses.FILE_BYTES_MAX)));
        } catch (IOException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }
}
