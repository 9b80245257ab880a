package io.surestate.command.connect;

import io.surestate.command.CliContext;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Printer;
import java.util.concurrent.Callable;

/**
 * Opens and closes the session of a command that calls a cluster, and creates its printer. The session connects on its first call, so
 * subclasses can validate arguments without a server.
 */
public abstract class ClusterCommand implements Callable<Integer> {
    protected final CliContext context;
    private final Connection connection;

    protected ClusterCommand(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public final Integer call() {
        try (Session session = connection.open()) {
            return execute(session);
        }
    }

    /** Runs the command and returns its exit code. */
    protected abstract int execute(Session session);

    /** Creates a printer for standard output in the selected format. */
    protected final Printer printer(OutputOption output) {
        return new Printer(context.out(), output.format());
    }
}
