package io.surestate.cli.connect;

import io.surestate.client.Endpoint;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * All that a client is made from, so that commands with equal settings may use the same one.
 *
 * @param identity whatever else decides who calls, such as a login
 * @param certificates the contents of the files for the handshake; a token file is read for each call
 */
record ClientSettings(
        List<Endpoint> servers, CredentialSetting.Source source, Object identity, List<String> certificates) {
    private static final int BYTES_MAX = 1 << 20;

    static ClientSettings of(List<Endpoint> servers, CredentialSetting.Source source, Object identity) {
        return new ClientSettings(
                servers,
                source,
                identity,
                Stream.of(source.ca(), source.cert(), source.key())
                        .map(ClientSettings::contents)
                        .toList());
    }

    /** A pipe can be read only once. What is wrong with a file is reported when the credentials are loaded. */
    private static String contents(String name) {
        try {
            Path file = Path.of(name);
            if (!Files.isRegularFile(file)) {
                return "";
            }
            try (InputStream in = Files.newInputStream(file)) {
                return new String(in.readNBytes(BYTES_MAX), StandardCharsets.ISO_8859_1);
            }
        } catch (IOException unreadable) {
            return "";
        }
    }

    /** Leaves out the secrets. */
    @Override
    public String toString() {
        return "ClientSettings" + servers;
    }
}
