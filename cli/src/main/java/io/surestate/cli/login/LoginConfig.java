package io.surestate.cli.login;

import io.surestate.client.Endpoint;
import io.surestate.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configuration file of {@code surestate-login}.
 *
 * @param servers Client addresses of the servers, each as {@code host:port}. Required.
 * @param tls The authority, and this host's certificate of the role {@code login} with its key. Required.
 * @param socket Where commands ask for their token. Default: {@code /run/surestate-login/socket}.
 * @param dataDir Existing directory in which the service remembers the present servers. Default: {@code /var/lib/surestate-login}.
 */
public record LoginConfig(List<String> servers, TlsFiles tls, Path socket, Path dataDir) {
    public LoginConfig(
            @Nullable List<String> servers, @Nullable TlsFiles tls, @Nullable Path socket, @Nullable Path dataDir) {
        if (servers == null || servers.isEmpty() || tls == null) {
            throw new IllegalArgumentException(
                    "servers, tls: absent (expected: both, as ssctl cluster enrol --role login writes them)");
        }
        this.servers =
                servers.stream().map(Endpoint::parse).map(Endpoint::toString).toList();
        this.tls = tls;
        this.socket = socket == null ? Path.of("/run/surestate-login/socket") : socket;
        this.dataDir = dataDir == null ? Path.of("/var/lib/surestate-login") : dataDir;
    }
}
