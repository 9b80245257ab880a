package io.surestate.command.connect;

import io.surestate.client.Endpoint;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Holds the identity that a command without credentials takes from its Unix login.
 *
 * @param trusted the only authorities whose servers may get the token
 */
record HostLogin(List<Endpoint> servers, TlsStore trusted, Supplier<String> token) {
    /**
     * Returns nothing on a host without a login socket, or if the settings are for another cluster. Throws if the socket gives no
     * token, unless the command may need none.
     *
     * @param servers are the servers that the settings name
     * @param ca is the certificate authority that the settings name
     * @param limit is the time for which to wait for a service that is down
     * @param announceWait gets the limit and the cause of a long wait
     * @param unexplained gets the failure of the first socket, which may explain a later refusal
     */
    static Optional<HostLogin> find(
            CliContext context,
            Optional<List<Endpoint>> servers,
            Optional<TlsStore> ca,
            Duration limit,
            Consumer<String> announceWait,
            Consumer<String> unexplained) {
        LoginClient socket = LoginClient.of(context);
        if (!socket.exists()) {
            return Optional.empty();
        }
        boolean mayNeedNone = context.caller().account().isSystem() || (ca.isEmpty() && areLocalBeside(servers, ""));
        LoginAnswer answer;
        try {
            answer = mayNeedNone
                    ? socket.ask(unexplained)
                    : new LoginWait(context, limit, announceWait).ask(socket, unexplained);
        } catch (IOException failed) {
            if (mayNeedNone || ca.isPresent()) {
                return Optional.empty();
            }
            throw failed instanceof LoginAnswer.Refusal
                    ? CliException.refused("UNAUTHENTICATED: " + failed.getMessage())
                    : new CliException(ExitCode.UNAVAILABLE, "UNAVAILABLE: " + failed.getMessage());
        }
        boolean otherCluster = ca.map(given -> Collections.disjoint(given.authorities(), answer.authorities()))
                .orElseGet(() -> areLocalBeside(servers, answer.servers()));
        return otherCluster
                ? Optional.empty()
                : Optional.of(new HostLogin(
                        servers.orElseGet(() -> Endpoint.parseList(answer.servers())),
                        TlsStore.trusting(answer.authorities()),
                        new LoginToken(socket, answer, context.time(), context.pause())));
    }

    private static boolean areLocalBeside(Optional<List<Endpoint>> servers, String cluster) {
        return servers.filter(given -> ServerSetting.isOtherLocalCluster(given, cluster))
                .isPresent();
    }
}
