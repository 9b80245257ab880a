package io.surestate.command.connect;

import io.surestate.client.Endpoint;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Asks the login service of this host, or the agent of this node, for the identity of the caller's account.
 *
 * @param paths are the sockets in the order in which they are tried; other hosts have none
 */
public record LoginClient(Caller caller, List<Path> paths) {
    private static final String VARIABLE = "SSCTL_LOGIN_SOCKET";
    private static final Path SERVICE_DIRECTORY = Path.of("/run/surestate-login");
    private static final Path AGENT = Path.of("/run/surestate-agent/login.sock");
    private static final int ANSWER_BYTES_MAX = 64 << 10;
    /** The service may have to wait for the name service and for an election. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    /** The service's directory marks a login host. The agent's also exists in clusters without logins. */
    static LoginClient of(CliContext context) {
        return of(context.caller(), context.environment());
    }

    public static LoginClient of(Caller caller, Map<String, String> environment) {
        String named = environment.getOrDefault(VARIABLE, "");
        return new LoginClient(
                caller,
                named.isEmpty()
                        ? Stream.concat(
                                        caller.status(SERVICE_DIRECTORY).stream()
                                                .map(found -> SERVICE_DIRECTORY.resolve("socket")),
                                        caller.status(AGENT).stream().map(found -> AGENT))
                                .toList()
                        : List.of(Path.of(named)));
    }

    boolean exists() {
        return !paths.isEmpty();
    }

    /** Returns the servers that the sockets name, which they also do for an account that gets no token. */
    public List<Endpoint> servers() {
        List<Endpoint> servers = new ArrayList<>();
        for (Path socket : paths) {
            try {
                String answer =
                        new String(caller.readSocket(socket, ANSWER_BYTES_MAX, SILENCE_MAX), StandardCharsets.UTF_8);
                servers.addAll(Endpoint.parseList(LoginAnswer.values(answer).getOrDefault("server", "")));
            } catch (IOException | IllegalArgumentException namesNone) {
                // The other socket may answer.
            }
        }
        return servers;
    }

    /** Returns the first answer, or throws the failure of the first socket, with a message for users. */
    public LoginAnswer ask() throws IOException {
        return ask(failure -> {});
    }

    /** Returns the first answer, and reports the failure of the first socket even if another answers. */
    public LoginAnswer ask(Consumer<String> passedOver) throws IOException {
        try {
            return askAt(paths.get(0));
        } catch (IOException first) {
            passedOver.accept(String.valueOf(first.getMessage()));
            return askAfter(first, 1);
        }
    }

    /** Returns the first answer of the sockets after those that have been asked, or else throws the first failure. */
    LoginAnswer askAfter(IOException first, int asked) throws IOException {
        for (Path next : paths.subList(asked, paths.size())) {
            try {
                return askAt(next);
            } catch (IOException also) {
                first.addSuppressed(also);
            }
        }
        throw first;
    }

    /** Returns whether one of the sockets behind a failure belongs to a service that is down. */
    static boolean mayComeBack(IOException failure) {
        return Stream.concat(Stream.of(failure), Stream.of(failure.getSuppressed()))
                .anyMatch(Down.class::isInstance);
    }

    /** Reports that the host has the service, but that it does not run now. */
    private static final class Down extends IOException {
        private static final long serialVersionUID = 1L;

        Down(String message, IOException cause) {
            super(message, cause);
        }
    }

    private LoginAnswer askAt(Path socket) throws IOException {
        String service = "the login service at " + socket + " ";
        byte[] answer;
        try {
            answer = caller.readSocket(socket, ANSWER_BYTES_MAX, SILENCE_MAX);
            if (answer.length == 0) {
                throw new EOFException("it closed the connection");
            }
        } catch (IOException down) {
            String message = service + "does not answer: " + down.getMessage() + " (expected: a running "
                    + (socket.equals(AGENT) ? "surestate-agent" : "surestate-login") + "; tell an operator)";
            // A service leaves its socket when it stops. Before its first start there is only its directory.
            boolean isInstalled = caller.status(socket).isPresent()
                    || (socket.startsWith(SERVICE_DIRECTORY)
                            && caller.status(SERVICE_DIRECTORY).isPresent());
            throw isInstalled ? new Down(message, down) : new IOException(message, down);
        }
        try {
            return LoginAnswer.parse(new String(answer, StandardCharsets.UTF_8));
        } catch (LoginAnswer.Refusal refused) {
            throw new LoginAnswer.Refusal(service + refused.getMessage());
        } catch (IOException malformed) {
            throw new IOException(service + malformed.getMessage(), malformed);
        }
    }
}
