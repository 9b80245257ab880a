package io.surestate.agent;

import io.surestate.agent.fake.SimulatedTray;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Gives each simulated tray the file of its name in the directory {@code fabric}. Only the agent thread uses it. */
final class FakeFabric {
    private static final long POLL_MILLIS = 500;
    private static final int FILE_BYTES_MAX = 4_096;

    private final Path directory;
    private final Map<String, SimulatedTray> trays = new HashMap<>();
    private long nextPollMillis;

    FakeFabric(Path directory) {
        this.directory = directory;
    }

    SimulatedTray add(NodeSpec healthy) {
        SimulatedTray tray = new SimulatedTray(healthy, read(healthy.getHostname()));
        trays.put(healthy.getHostname(), tray);
        return tray;
    }

    void poll(long nowMillis) {
        if (nowMillis < nextPollMillis) {
            return;
        }
        nextPollMillis = nowMillis + POLL_MILLIS;
        String[] listed = directory.toFile().list();
        Set<String> files = listed == null ? Set.of() : Set.of(listed);
        trays.forEach((name, tray) -> {
            String text = files.contains(name) ? read(name) : "";
            // An empty file may be one that a shell is rewriting.
            if (!text.isEmpty() || !files.contains(name)) {
                tray.follow(text);
            }
        });
    }

    /** Returns a problem in place of the text, so that the tray reports it as a bad line. Reading a pipe would block. */
    private String read(String name) {
        Path file = directory.resolve(name);
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            return "(not a regular file)";
        }
        try (InputStream content = Files.newInputStream(file)) {
            byte[] bytes = content.readNBytes(FILE_BYTES_MAX + 1);
            return bytes.length > FILE_BYTES_MAX
                    ? "(more than " + FILE_BYTES_MAX + " bytes)"
                    : new String(bytes, StandardCharsets.UTF_8);
        } catch (NoSuchFileException removed) {
            return "";
        } catch (IOException unreadable) {
            return "(cannot be read)";
        }
    }
}
