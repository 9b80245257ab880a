package io.surestate.cli.connect;

import io.surestate.api.ErrorCodes;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.client.Endpoint;
import io.surestate.client.SurestateException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Spares a user who has configured no cluster the wait for a server that nobody has started. */
final class DefaultServer {
    private static final int CONNECT_MILLIS_MAX = 1_000;

    private DefaultServer() {}

    /** Throws if the address refuses connections. */
    static void requireListening(Endpoint server) {
        try (Socket probe = new Socket()) {
            probe.connect(new InetSocketAddress(server.host(), server.port()), CONNECT_MILLIS_MAX);
        } catch (ConnectException refused) {
            ErrorCode code = ErrorCode.ERROR_CODE_UNAVAILABLE;
            throw new SurestateException(
                    ErrorDetail.newBuilder()
                            .setCode(code)
                            .setCategory(ErrorCodes.category(code))
                            .setMessage("no cluster is configured, and no server listens on " + server
                                    + " (expected: a login host, --server, SSCTL_SERVER, or server: in "
                                    + "~/.config/surestate/config.yaml; 'ssctl dev' starts a local cluster)")
                            .build(),
                    "",
                    refused);
        } catch (IOException busy) {
            // The call itself will tell.
        }
    }
}
