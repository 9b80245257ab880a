package io.surestate.server.provider;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Simulated nodes, which their agent runs while a file of their name is in a directory. */
record SimulatedSwitch(Path directory) implements PowerSwitch {
    @Override
    public boolean isOff(String node) {
        return !Files.exists(directory.resolve(node));
    }

    @Override
    public void on(String node) throws IOException {
        Files.writeString(Files.createDirectories(directory).resolve(node), "");
    }

    @Override
    public void off(String node, boolean force) throws IOException {
        Files.deleteIfExists(directory.resolve(node));
    }
}
