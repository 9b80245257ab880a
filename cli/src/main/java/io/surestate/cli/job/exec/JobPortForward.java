package io.surestate.cli.job.exec;

import io.surestate.api.Names;
import io.surestate.api.v1.ExecStart;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Forwards local ports to a task ({@code ssctl job port-forward}), with one Exec stream for each connection. */
@Command(
        description = {
            "Forward local TCP ports to ports of a running task's localhost, for Jupyter or TensorBoard.",
            "Runs until it is interrupted, or until a connection finds that the task has ended."
        },
        footer = {
            "",
            "Examples:",
            "  ssctl job port-forward notebook 8888",
            "  ssctl job port-forward train/main/0 16006:6006 :8265"
        })
public final class JobPortForward extends ClusterCommand {
    private static final Pattern PORTS = Pattern.compile("(?:([0-9]{0,5}):)?([0-9]{1,5})");
    private static final int PORT_MAX = 65_535;

    @Mixin
    private final TaskArgument target = new TaskArgument();

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "[LOCAL:]PORT",
            description = "The task's port, and the local one if it differs. :PORT chooses a free local port.")
    private List<String> ports = List.of();

    @Option(
            names = "--address",
            paramLabel = "ADDRESS",
            description =
                    "Local address to listen on. On loopback only your account and root reach the task, and elsewhere everybody. Default: 127.0.0.1.")
    private String address = "127.0.0.1";

    private record Ports(int local, int remote) {
        static Ports parse(String text) {
            Matcher match = PORTS.matcher(text);
            if (match.matches()) {
                int remote = Integer.parseInt(match.group(2));
                int local = match.group(1) == null ? remote : Integer.parseInt("0" + match.group(1));
                if (remote > 0 && Math.max(local, remote) <= PORT_MAX) {
                    return new Ports(local, remote);
                }
            }
            throw CliException.usage(Names.message("port", text, "PORT, LOCAL:PORT or :PORT, from 1 to " + PORT_MAX));
        }
    }

    public JobPortForward(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<Ports> wanted = ports.stream().map(Ports::parse).toList();
        ExecStart task = target.in(session).toBuilder().setInput(true).build();
        // An empty connection shows at once whether the task runs and is the caller's.
        session.exec(task.toBuilder().setPort(wanted.get(0).remote()).build()).close();
        CompletableFuture<RuntimeException> failure = new CompletableFuture<>();
        List<ForwardedPort> open = new ArrayList<>();
        try {
            for (Ports pair : wanted) {
                ForwardedPort port = new ForwardedPort(
                        context,
                        session,
                        task.toBuilder().setPort(pair.remote()).build(),
                        failure::complete);
                open.add(port);
                int local = port.listen(address, pair.local());
                context.out()
                        .println("Forwarding from " + (address.contains(":") ? "[" + address + "]" : address) + ":"
                                + local + " -> " + pair.remote());
            }
            context.out().flush();
            throw failure.join();
        } finally {
            open.forEach(ForwardedPort::close);
        }
    }
}
