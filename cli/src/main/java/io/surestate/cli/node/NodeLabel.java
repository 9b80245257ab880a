package io.surestate.cli.node;

import io.surestate.api.Names;
import io.surestate.api.v1.LabelNodeRequest;
import io.surestate.api.v1.LabelNodeResponse;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes a node's labels ({@code ssctl node label}). */
@Command(
        description = "Set or remove labels of a node.",
        footer = {
            "",
            "The changes outlast restarts of the agent, and take precedence over its labels. Running jobs stay where they are.",
            "",
            "Examples:",
            "  ssctl node label node-17 pool=training burn-in-",
            "  ssctl node label node-17 --reset"
        })
public final class NodeLabel extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "NODE", description = "Node name.")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "LABEL", description = "KEY=VALUE sets a label, and KEY- removes one.")
    private List<String> changes = new ArrayList<>();

    @Option(names = "--reset", description = "Undo all earlier changes, which leaves the labels of the agent.")
    private boolean reset;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public NodeLabel(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (changes.isEmpty() && !reset) {
            throw CliException.usage("LABEL: missing (expected: KEY=VALUE, KEY- or --reset)");
        }
        LabelNodeRequest.Builder request =
                LabelNodeRequest.newBuilder().setName(name).setReset(reset);
        for (String change : changes) {
            int equals = change.indexOf('=');
            if (equals >= 0) {
                request.addSetBuilder().setKey(change.substring(0, equals)).setValue(change.substring(equals + 1));
            } else if (change.endsWith("-")) {
                request.addRemove(change.substring(0, change.length() - 1));
            } else {
                throw CliException.usage(Names.message("LABEL", change, "KEY=VALUE or KEY-"));
            }
        }
        LabelNodeResponse reply = session.call(
                NodesGrpc.getLabelNodeMethod(),
                request.setHeader(session.header(mutation.requestId())).build());
        String labels = NodeText.labels(reply.getNode());
        context.out()
                .println(name + " has " + (labels.isEmpty() ? "no labels" : labels) + ", at revision "
                        + reply.getRevision());
        return ExitCode.DONE;
    }
}
