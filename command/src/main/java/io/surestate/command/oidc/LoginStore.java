package io.surestate.command.oidc;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.Tokens;
import io.surestate.client.Endpoint;
import io.surestate.manifest.oidc.HttpsProxy;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores the login for one cluster, in a directory with a private file per cluster. Concurrent threads and processes may use it. */
public final class LoginStore {
    /** A file lock excludes only other processes. */
    private static final Object THREADS = new Object();

    private final Path directory;
    private final String ca;
    private final List<String> servers;
    private final HttpsProxy proxy;

    /** Holds a login, which is valid for the servers and the CA file with which it was made. */
    public record Entry(String ca, List<String> servers, OidcClient client, OidcTokens tokens) {
        public Entry {
            servers = List.copyOf(servers);
            Objects.requireNonNull(client);
            Objects.requireNonNull(tokens);
        }
    }

    /** Pairs a login with the store that refreshes it. Equal ones give equal tokens, through the same proxy. */
    public record Login(LoginStore store, Entry entry) {
        /** Supplies the ID token, and refreshes it when it is about to expire. */
        public Supplier<String> token(InstantSource time) {
            return new RefreshingToken(store, entry.tokens(), time);
        }
    }

    private interface Change<T> {
        T apply() throws IOException;
    }

    public LoginStore(Path directory, Path ca, List<Endpoint> servers, HttpsProxy proxy) {
        this.proxy = proxy;
        this.directory = directory;
        this.ca = ca.toAbsolutePath().normalize().toString();
        this.servers =
                servers.stream().map(Endpoint::toString).sorted().distinct().toList();
    }

    /** Returns the login that covers all of the servers. */
    public Optional<Entry> find() {
        return entries().stream()
                .filter(entry -> entry.servers().containsAll(servers))
                .findFirst();
    }

    /** Returns the login that {@link #find} does, for use in calls. */
    public Optional<Login> login() {
        return find().map(entry -> new Login(this, entry));
    }

    /** Replaces every login for any of the servers. */
    public void save(OidcClient client, OidcTokens tokens) throws IOException {
        locked(() -> {
            deleteEntries();
            return write(new Entry(ca, servers, client, tokens));
        });
    }

    /** Deletes every login for any of the servers, and returns them. */
    public List<Entry> remove() throws IOException {
        return Files.isDirectory(directory) ? locked(this::deleteEntries) : List.of();
    }

    /** Refreshes the tokens unless another process has: a refresh token may be valid only once. */
    OidcTokens refresh(InstantSource time) throws IOException {
        return locked(() -> {
            Entry entry = find().orElseThrow(() -> new IOException("logged out"));
            if (!entry.tokens().needsRefresh(time.millis())) {
                return entry.tokens();
            }
            OidcTokens fresh = entry.client().refresh(entry.tokens(), time.millis());
            return write(new Entry(ca, entry.servers(), entry.client(), fresh)).tokens();
        });
    }

    private List<Entry> entries() {
        File[] files = directory.toFile().listFiles((parent, name) -> name.endsWith(".json"));
        return Stream.ofNullable(files)
                .flatMap(Arrays::stream)
                .flatMap(LoginStore::read)
                .filter(entry -> ca.equals(entry.ca()) && !Collections.disjoint(servers, entry.servers()))
                .map(entry ->
                        new Entry(entry.ca(), entry.servers(), entry.client().through(proxy), entry.tokens()))
                .toList();
    }

    /** A damaged file counts as no login. */
    private static Stream<Entry> read(File file) {
        try {
            return Stream.ofNullable(new ObjectMapper().readValue(file, Entry.class));
        } catch (IOException damaged) {
            return Stream.empty();
        }
    }

    private List<Entry> deleteEntries() throws IOException {
        List<Entry> entries = entries();
        for (Entry entry : entries) {
            Files.deleteIfExists(file(entry));
        }
        return entries;
    }

    private Entry write(Entry entry) throws IOException {
        // Temporary files have mode 0600.
        Path fresh = Files.createTempFile(directory, "login", ".tmp");
        try {
            Files.write(fresh, new ObjectMapper().writeValueAsBytes(entry), StandardOpenOption.SYNC);
            Files.move(fresh, file(entry), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(fresh);
        }
        return entry;
    }

    private Path file(Entry entry) {
        return directory.resolve(Tokens.sha256Hex(entry.ca() + entry.servers()) + ".json");
    }

    private <T> T locked(Change<T> change) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        synchronized (THREADS) {
            try (FileChannel lock =
                    FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lock.lock();
                return change.apply();
            }
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LoginStore store
                && directory.equals(store.directory)
                && ca.equals(store.ca)
                && servers.equals(store.servers)
                && proxy.equals(store.proxy);
    }

    @Override
    public int hashCode() {
        return Objects.hash(directory, ca, servers, proxy);
    }
}
