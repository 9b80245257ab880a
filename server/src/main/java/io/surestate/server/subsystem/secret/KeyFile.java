package io.surestate.server.subsystem.secret;

import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads this server's {@code secretKeyFile}. While it is unusable, the keys last read still decrypt, and none encrypts. Thread-safe. */
final class KeyFile {
    private static final Logger LOG = LoggerFactory.getLogger(KeyFile.class);
    private static final int BYTES_MAX = 64 << 10;

    private final Optional<Path> path;
    private volatile Optional<Keyring> keys = Optional.empty();
    private volatile Optional<String> problem = Optional.of(
            "secretKeyFile: absent from the server's configuration (expected: on all servers; see docs/operate/tls.md#the-key-for-secrets)");

    KeyFile(Optional<Path> path) {
        this.path = path;
    }

    boolean isConfigured() {
        return path.isPresent();
    }

    /** Returns the keys that were last read, without blocking. */
    Optional<Keyring> keys() {
        return keys;
    }

    /** Returns why the file is unusable, without blocking. */
    Optional<String> problem() {
        return problem;
    }

    /** Returns the keys that the file has at present, or refuses the request if the file is unusable. */
    synchronized Keyring require() {
        reload();
        if (problem.isPresent()) {
            throw Refused.of(ErrorCode.ERROR_CODE_ILLEGAL_STATE, problem.get());
        }
        return keys.orElseThrow();
    }

    synchronized void reload() {
        if (path.isEmpty()) {
            return;
        }
        try {
            Keyring fresh = read(path.get());
            if (problem.isPresent() || !keys.orElseThrow().ids().equals(fresh.ids())) {
                LOG.info("Keys for jobs and secrets loaded: ids={}", fresh.ids());
            }
            keys = Optional.of(fresh);
            problem = Optional.empty();
        } catch (NoSuchFileException e) {
            failed("does not exist (expected: the same file on all servers)");
        } catch (IOException e) {
            failed("cannot be read: " + e + " (expected: readable by the server's account)");
        } catch (IllegalArgumentException e) {
            failed(String.valueOf(e.getMessage()));
        }
    }

    private void failed(String reason) {
        Optional<String> now = Optional.of("secretKeyFile " + path.orElseThrow() + ": " + reason);
        if (!now.equals(problem)) {
            LOG.warn("{}", now.get());
        }
        problem = now;
    }

    private static Keyring read(Path file) throws IOException {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (mode.contains(PosixFilePermission.OTHERS_READ) || mode.contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new IllegalArgumentException("open to all accounts (expected: mode 600 or 640)");
        }
        if (!Files.isRegularFile(file) || Files.size(file) > BYTES_MAX) {
            throw new IllegalArgumentException("no key file (expected: a regular file of at most 64Ki)");
        }
        return Keyring.parse(Files.readString(file, StandardCharsets.ISO_8859_1));
    }
}
