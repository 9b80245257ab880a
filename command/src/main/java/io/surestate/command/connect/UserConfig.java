package io.surestate.command.connect;

import org.jspecify.annotations.Nullable;

/**
 * Holds the user's own settings, {@code ~/.config/surestate/config.yaml}. Relative paths start at the file's directory.
 *
 * @param server {@code host:port[,host:port...]}
 * @param url the servers' HTTP addresses, which only the Python package reads
 * @param ca PEM file with the cluster's certificate authority
 * @param cert PEM file with a client certificate
 * @param key PEM file with its private key
 * @param token a bearer token
 * @param tokenFile file with a bearer token
 * @param oidc defaults of {@code ssctl login}
 */
record UserConfig(
        @Nullable String server,
        @Nullable String url,
        @Nullable String ca,
        @Nullable String cert,
        @Nullable String key,
        @Nullable String token,
        @Nullable String tokenFile,
        @Nullable Oidc oidc) {
    static final UserConfig EMPTY = new UserConfig(null, null, null, null, null, null, null, null);

    record Oidc(
            @Nullable String issuer,
            @Nullable String clientId,
            @Nullable String ca,
            @Nullable String scope) {
        static final Oidc EMPTY = new Oidc(null, null, null, null);
    }

    String serverOrEmpty() {
        return server == null ? "" : server;
    }

    /** Leaves out the token. */
    @Override
    public String toString() {
        return "UserConfig[" + serverOrEmpty() + "]";
    }
}
