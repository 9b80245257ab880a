package io.surestate.testkit.compat;

import io.surestate.api.v1.Job;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Where {@code ssctl} looks for the servers to ask: a line for each place, from a call that finds them there. */
final class ServerSettingOffer {
    private ServerSettingOffer() {}

    /** @param home a directory for a user's files */
    static Offer all(Path home) {
        Offer offer = new Offer();
        try (SampleServer server = new SampleServer(SampleServer.servicesBeside(Job.class))) {
            String address = server.address();
            Path config = home.resolve(".config");
            write(config.resolve("surestate/config.yaml"), "server: " + address + "\n");
            Path none = home.resolve("none");
            add("flag --server", Map.of(), none, offer, "--server", address);
            add("variable SSCTL_SERVER", Map.of("SSCTL_SERVER", address), none, offer);
            add("file ~/.config/surestate/config.yaml: server", Map.of(), home, offer);
            Map<String, String> elsewhere = Map.of("XDG_CONFIG_HOME", config.toString());
            add("file $XDG_CONFIG_HOME/surestate/config.yaml: server", elsewhere, none, offer);
        }
        return offer;
    }

    private static void add(String place, Map<String, String> environment, Path home, Offer offer, String... flags) {
        String[] words = new String[flags.length + 1];
        System.arraycopy(flags, 0, words, 0, flags.length);
        words[flags.length] = "status";
        if (CommandOutput.of(environment, home, words).code() == 0) {
            offer.add(place);
        }
    }

    private static void write(Path file, String text) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }
}
