package io.surestate.command.connect;

import io.surestate.client.Endpoint;
import io.surestate.manifest.config.ConfigException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Resolves credentials from the options, the environment and the configuration file, in that order. The identity comes
 * whole from the first of them that has one, so that {@code --cert} is not overruled by a configured token.
 */
final class CredentialSetting {
    private final UserFiles files;

    /** Holds the settings of one source. An empty string means that the setting is not given. */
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

    CredentialSetting(UserFiles files) {
        this.files = files;
    }

    /** Returns the settings in effect for these servers. */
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

    private Source configured(List<Endpoint> servers) {
        UserConfig config;
        try {
            config = files.config();
        } catch (ConfigException malformed) {
            if (files.isNamed()) {
                throw malformed;
            }
            // The servers came from elsewhere, and such calls work whatever the default file holds.
            return Source.NONE;
        }
        return !config.serverOrEmpty().isEmpty() && ServerSetting.isOtherLocalCluster(servers, config.serverOrEmpty())
                ? Source.NONE
                : new Source(
                        path(config.ca()),
                        path(config.cert()),
                        path(config.key()),
                        Objects.requireNonNullElse(config.token(), ""),
                        path(config.tokenFile()));
    }

    /** Resolves a path of the configuration file. */
    String path(@Nullable String configured) {
        if (configured == null || configured.isEmpty()) {
            return "";
        }
        Path file = configured.startsWith("~/")
                ? files.home().resolve(configured.substring(2))
                : files.file().resolveSibling(configured);
        return file.toString();
    }

    private String variable(String name) {
        return files.variable(name);
    }
}
