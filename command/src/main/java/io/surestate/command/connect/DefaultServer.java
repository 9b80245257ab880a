package io.surestate.command.connect;

import io.surestate.api.ErrorCodes;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.client.Endpoint;
import io.surestate.client.SurestateException;
import io.surestate.command.Caller;
import io.surestate.command.input.ProcFiles;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.function.Consumer;

/**
 * Advises a user who has configured no cluster, if no local server listens either. A command that was typed at a prompt then fails
 * at once. Any other keeps trying, because scripts run commands while a local server starts.
 */
final class DefaultServer {
    private static final int CONNECT_MILLIS_MAX = 1_000;

    /** In {@code /proc/PID/stat}, the terminal's foreground process group is this field after the program's name. */
    private static final int FOREGROUND_GROUP = 5;

    private DefaultServer() {}

    /** If the address refuses connections, this throws for a command at a prompt, and gives the advice to any other. */
    static void check(Endpoint server, Caller caller, Consumer<String> advice) {
        try (Socket probe = new Socket()) {
            probe.connect(new InetSocketAddress(server.host(), server.port()), CONNECT_MILLIS_MAX);
        } catch (ConnectException refused) {
            String problem = "no cluster is configured, and no server listens on " + server
                    + " (expected: a login host, --server, SSCTL_SERVER, or server: in "
                    + "~/.config/surestate/config.yaml; 'ssctl dev' starts a local cluster)";
            if (ProcFiles.read(caller, "self/stat")
                    .filter(DefaultServer::leadsForegroundGroup)
                    .isPresent()) {
                ErrorCode code = ErrorCode.ERROR_CODE_UNAVAILABLE;
                throw new SurestateException(
                        ErrorDetail.newBuilder()
                                .setCode(code)
                                .setCategory(ErrorCodes.category(code))
                                .setMessage(problem)
                                .build(),
                        "",
                        refused);
            }
            advice.accept(problem);
        } catch (IOException busy) {
            // The call itself reports this.
        }
    }

    /**
     * Returns whether the process leads the terminal's foreground process group. An interactive shell makes each command such a
     * leader. The commands of a script are not leaders, even if it runs on a terminal.
     */
    private static boolean leadsForegroundGroup(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        return fields.length > FOREGROUND_GROUP && stat.startsWith(fields[FOREGROUND_GROUP] + " ");
    }
}
