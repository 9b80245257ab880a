package io.surestate.cli.resident;

import io.surestate.command.Caller;
import io.surestate.command.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.logging.LogManager;

/** The entry point of {@code surestate-commands}, which runs the short commands of all accounts of a host. */
public final class CommandServiceMain {
    private static final String SOCKET = "/run/surestate-commands/socket";
    private static final String USAGE = "Usage: surestate-commands [--socket PATH]    Default: " + SOCKET;

    private CommandServiceMain() {}

    public static void main(String[] args) {
        LogManager.getLogManager().reset();
        if (args.length != 0 && (args.length != 2 || !args[0].equals("--socket"))) {
            boolean asked = args[0].equals("--help");
            (asked ? System.out : System.err).println(USAGE);
            System.exit(asked ? ExitCode.DONE : ExitCode.USAGE);
        }
        if (Caller.SELF.account().uid() == 0) {
            log("warning: runs as root (expected: an account that owns nothing but the socket's directory)");
        }
        System.exit(serve(Path.of(args.length == 0 ? SOCKET : args[1])));
    }

    private static int serve(Path socket) {
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        try (ResidentServer server = ResidentServer.bind(socket, Host.ofThisProgram(true))) {
            server.stopOnErrors();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                server.stop();
                closed.join();
            }));
            log("listening on " + socket);
            server.serve((idle, hasServed) -> false);
            log("stopping");
            return ExitCode.DONE;
        } catch (IOException failed) {
            log(socket + ": " + failed.getMessage() + " (expected: a path in a directory that this account owns)");
            return ExitCode.REFUSED;
        } finally {
            closed.complete(true);
        }
    }

    private static void log(String message) {
        System.err.println("surestate-commands: " + message);
    }
}
