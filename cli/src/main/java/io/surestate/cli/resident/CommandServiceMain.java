package io.surestate.cli.resident;

import io.surestate.command.Caller;
import io.surestate.command.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.logging.LogManager;

/** The entry point of {@code surestate-commands}, which runs the short commands of all accounts of a host. */
public final class CommandServiceMain {
    private static final String SOCKET = "/run/surestate-commands/socket";
    private static final String USAGE =
            "Usage: surestate-commands [--socket PATH [--until-input-ends]]    Default: " + SOCKET;

    private CommandServiceMain() {}

    public static void main(String[] args) {
        LogManager.getLogManager().reset();
        boolean untilInputEnds = args.length == 3 && args[2].equals("--until-input-ends");
        if (args.length != 0 && ((args.length != 2 && !untilInputEnds) || !args[0].equals("--socket"))) {
            boolean asked = args[0].equals("--help");
            (asked ? System.out : System.err).println(USAGE);
            System.exit(asked ? ExitCode.DONE : ExitCode.USAGE);
        }
        if (Caller.SELF.account().uid() == 0) {
            log("warning: runs as root (expected: an account that owns nothing but the socket's directory)");
        }
        System.exit(serve(Path.of(args.length == 0 ? SOCKET : args[1]), untilInputEnds));
    }

    private static int serve(Path socket, boolean untilInputEnds) {

        try (ResidentServer server = ResidentServer.bind(socket, Host.ofThisProgram(true))) {
            server.stopOnErrors();
            server.finishOnSignal();
            if (untilInputEnds) {
                Caller.SELF.newThread(() -> stopAfterInput(server)).start();
            }
            log("listening on " + socket);
            server.serve((idle, hasServed) -> false);
            log("stopping");
            return ExitCode.DONE;
        } catch (IOException failed) {
            log(socket + ": " + failed.getMessage() + " (expected: a path in a directory that this account owns)");
            return ExitCode.REFUSED;
        }
    }

    /** An agent that has started this process holds the other end. */
    private static void stopAfterInput(ResidentServer server) {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException ended) {
            // That is as good as its end.
        }
        server.stop();
    }

    private static void log(String message) {
        System.err.println("surestate-commands: " + message);
    }
}
