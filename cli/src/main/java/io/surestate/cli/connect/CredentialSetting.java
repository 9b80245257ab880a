package io.surestate.cli.connect;

import io.surestate.api.HostPort;
import io.surestate.api.Text;
import io.surestate.cli.CliException;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import io.surestate.manifest.config.ConfigException;
import io.surestate.tls.TlsException;
import io.surestate.tls.TlsFiles;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves credentials from the options, the environment and the configuration file, in that order. The identity comes
 * whole from the first of them that has one, so that {@code --cert} is not overruled by a configured token.
 */
final class CredentialSetting {
    private static final int TOKEN_BYTES_MAX = 64 << 10;

    private final Map<String, String> environment;
    private final Path home;

    /** What one source gives; empty = not given. */
    record Source(String ca, String cert, String key, String token, String tokenFile) {
        static final Source NONE = new Source("", "", "", "", "");

        Source withoutIdentity() {
            return new Source(ca, "", "", "", "");
        }

        boolean hasIdentity() {
            return !(cert + key + token + tokenFile).isEmpty();
        }

        /** Leaves out the token. */
        @Override
        public String toString() {
            return "Source[" + ca + "]";
        }
    }

    CredentialSetting(Map<String, String> environment, Path home) {
        this.environment = environment;
        this.home = home;
    }

    /** The settings in effect for these servers. */
    Source resolve(Source options, List<Endpoint> servers) {

        List<Source> sources = List.of(options, variables(), configured(servers));
        String ca = sources.stream()
                .map(Source::ca)
                .filter(given -> !given.isEmpty())
                .findFirst()
                .orElse("");
        Source identity =
                sources.stream().filter(Source::hasIdentity).findFirst().orElse(Source.NONE);
        return new Source(ca, identity.cert(), identity.key(), identity.token(), identity.tokenFile());
    }

    Source variables() {
        return new Source(
                variable("SSCTL_CA"),
                variable("SSCTL_CERT"),
                variable("SSCTL_KEY"),
                variable("SSCTL_TOKEN"),
                variable("SSCTL_TOKEN_FILE"));
    }

    /** Reads the files that the settings name. */
    static Credentials load(Source settings) {
        return load(settings, certificates(settings));
    }

    /** As above, with the result of {@link #certificates}. */
    static Credentials load(Source settings, Optional<TlsStore> certificates) {
        Credentials tls = certificates.map(Credentials::tls).orElseGet(Credentials::plaintext);
        if (!settings.token().isEmpty()) {
            return tls.withToken(settings::token);
        }
        return settings.tokenFile().isEmpty() ? tls : tls.withToken(tokenFrom(Path.of(settings.tokenFile())));
    }

    /** Reads the certificates and the key; empty = no TLS. */
    static Optional<TlsStore> certificates(Source settings) {
        if (settings.ca().isEmpty()) {
            if (settings.hasIdentity()) {
                throw CliException.usage(
                        "--ca: absent (expected: the cluster's CA certificate in --ca, SSCTL_CA or the configuration file; tokens and certificates need TLS)");
            }
            return Optional.empty();
        }
        if (settings.cert().isEmpty() != settings.key().isEmpty()) {
            throw CliException.usage("--cert, --key: only one given (expected: both, from the same source)");
        }
        try {
            Path ca = Path.of(settings.ca());
            return Optional.of(
                    settings.cert().isEmpty()
                            ? TlsStore.trusting(ca)
                            : TlsStore.ofClient(new TlsFiles(ca, Path.of(settings.cert()), Path.of(settings.key()))));
        } catch (TlsException unusable) {
            throw CliException.usage(String.valueOf(unusable.getMessage()));
        }
    }

    /** A file is read for each call, so that it can be replaced; a pipe can be read only once. */
    private static Supplier<String> tokenFrom(Path file) {
        String first = readToken(file);
        return Files.isRegularFile(file) ? () -> readToken(file) : () -> first;
    }

    private static String readToken(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return Text.decode(in.readNBytes(TOKEN_BYTES_MAX)).strip();
        } catch (IOException unreadable) {
            // The name is left out: it may be a token that was given by mistake.
            throw CliException.usage("token file: " + (Files.exists(file) ? file + " cannot be read" : "no such file")
                    + " (expected: a readable file in --token-file, SSCTL_TOKEN_FILE or tokenFile)");
        }
    }

    private Source configured(List<Endpoint> servers) {
        UserConfig config;
        try {
            config = UserConfig.read(environment, home);
        } catch (ConfigException malformed) {
            if (UserConfig.isNamed(environment)) {
                throw malformed;
            }
            // The servers came from elsewhere, and such calls work whatever the default file holds.
            return Source.NONE;
        }
        return isOtherLocalCluster(config, servers)
                ? Source.NONE
                : new Source(
                        path(config.ca()),
                        path(config.cert()),
                        path(config.key()),
                        Objects.requireNonNullElse(config.token(), ""),
                        path(config.tokenFile()));
    }

    /** Loopback addresses that the file does not list, as of {@code ssctl dev}. */
    private static boolean isOtherLocalCluster(UserConfig config, List<Endpoint> servers) {
        List<HostPort> listed = Stream.of(config.serverOrEmpty().split(",", -1))
                .flatMap(address -> HostPort.parse(address.strip()).stream())
                .toList();
        return !listed.isEmpty()
                && servers.stream()
                        .allMatch(server -> HostPort.parse(server.toString())
                                .filter(address -> address.isLoopback() && !listed.contains(address))
                                .isPresent());
    }

    /** Resolves a path of the configuration file. */
    String path(@Nullable String configured) {
        if (configured == null || configured.isEmpty()) {
            return "";
        }
        Path file = configured.startsWith("~/")
                ? home.resolve(configured.substring(2))
                : UserConfig.file(environment, home).resolveSibling(configured);
        return file.toString();
    }

    private String variable(String name) {
        return environment.getOrDefault(name, "");
    }
}
