package io.surestate.dist;

import io.surestate.cli.local.FreePorts;
import java.util.List;
import java.util.stream.Stream;

/** Reserves ports for programs that are given one and listen on the next ones too, which tests of other modules must not get. */
final class ServerPorts {
    private static final int OF_SERVER = 3;

    private ServerPorts() {}

    /** Returns the client port of a server. */
    static int take() {
        return take(OF_SERVER);
    }

    /** Returns the first of so many consecutive ports. */
    static int take(int count) {
        List<Integer> consecutive = Stream.generate(() -> FreePorts.take(count))
                .filter(ports -> ports.get(count - 1) == ports.get(0) + count - 1)
                .findFirst()
                .orElseThrow();
        return consecutive.get(0);
    }
}
