package io.surestate.cli.local;

import java.nio.file.Path;

/**
 * The settings of one agent in a local cluster.
 *
 * @param directory of this agent alone
 * @param cores such as {@code 0-3}; empty = all
 * @param memory such as {@code 6Gi}; empty = all but a reserve
 * @param fakeNodes such as {@code 1000x8}; empty = a real node
 */
public record LocalNode(String name, Path directory, String cores, String memory, String fakeNodes) {
    /** If this exists, a pool switches the simulated nodes. */
    public Path power() {
        return data().resolve("power");
    }

    Path data() {
        return directory.resolve("data");
    }
}
