package io.surestate.client.scheduler;

import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The settings that a scheduler takes from its environment, under the names that ssctl reads. */
record Variables(Map<String, String> environment) {
    private Optional<String> get(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }

    Optional<Path> simulator() {
        return get("SURESTATE_SIMULATOR").map(Path::of);
    }

    List<Endpoint> servers() {
        return Endpoint.parseList(get("SSCTL_SERVER").orElse("127.0.0.1:7300"));
    }

    /** The token's file is read again for each call. */
    Credentials credentials() {
        Optional<Path> ca = get("SSCTL_CA").map(Path::of);
        Optional<Path> cert = get("SSCTL_CERT").map(Path::of);
        Optional<Path> key = get("SSCTL_KEY").map(Path::of);
        Optional<Supplier<String>> token = get("SSCTL_TOKEN")
                .<Supplier<String>>map(text -> text::strip)
                .or(() -> get("SSCTL_TOKEN_FILE").map(file -> () -> read(Path.of(file))));
        if (ca.isEmpty()) {
            if (cert.isPresent() || token.isPresent()) {
                throw new IllegalArgumentException(
                        "token or certificate: given without TLS (expected: the cluster's ca.pem as SSCTL_CA)");
            }
            return Credentials.plaintext();
        }
        if (cert.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("SSCTL_CERT, SSCTL_KEY: only one is set (expected: both)");
        }
        if (cert.isPresent()) {
            return Credentials.tls(ca.get(), cert.get(), key.orElseThrow());
        }
        Credentials tls = Credentials.tls(ca.get());
        return token.map(tls::withToken).orElse(tls);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
