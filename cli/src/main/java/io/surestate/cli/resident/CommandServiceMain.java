package io.surestate.cli.resident;

import com.google.common.base.Suppliers;
import io.surestate.client.Endpoint;
import io.surestate.command.Caller;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.LoginClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Supplier;
import java.util.logging.LogManager;

/** The entry point of {@code surestate-commands}, which runs the short commands of all accounts of a host. */
public final class CommandServiceMain {
    private static final String SOCKET = "/run/surestate-commands/socket";
    private static final String USAGE = """
            Usage: surestate-commands [--socket PATH] [--servers HOST:PORT[,...]] [--until-input-ends]
            Defaults: %s, and the servers that the login service or the agent of this host names""".formatted(SOCKET);

    private CommandServiceMain() {}

    public static void main(String[] args) {
        LogManager.getLogManager().reset();
        System.exit(run(List.of(args).iterator()));
    }

    private static int run(Iterator<String> words) {
        Path socket = Path.of(SOCKET);
        Supplier<List<Endpoint>> servers =
                () -> LoginClient.of(Caller.SELF, System.getenv()).servers();
        boolean untilInputEnds = false;
        try {
            while (words.hasNext()) {
                switch (words.next()) {
                    case "--socket" -> socket = Path.of(words.next());
                    case "--servers" -> servers = Suppliers.ofInstance(Endpoint.parseList(words.next()));
                    case "--until-input-ends" -> untilInputEnds = true;
                    case "--help" -> {
                        System.out.println(USAGE);
                        return ExitCode.DONE;
                    }
                    default -> throw new IllegalArgumentException();
                }
            }
        } catch (IllegalArgumentException | NoSuchElementException malformed) {
            System.err.println(USAGE);
            return ExitCode.USAGE;
        }
        if (Caller.SELF.account().uid() == 0) {
            log("warning: runs as root (expected: an account that owns nothing but the socket's directory)");
        }
        return serve(socket, new SiteServers(servers, System::nanoTime), untilInputEnds);
    }

    private static int serve(Path socket, SiteServers site, boolean untilInputEnds) {
        try (ResidentServer server = ResidentServer.bind(socket, Host.ofThisProgram(true, site::containsAll))) {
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
