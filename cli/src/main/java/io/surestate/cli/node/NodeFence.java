package io.surestate.cli.node;

import io.surestate.api.v1.FenceNodeRequest;
import io.surestate.api.v1.FenceNodeResponse;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ConfirmationPrompt;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Fences a powered-off node and releases all its allocations immediately ({@code ssctl node fence}). */
@Command(
        description = "Fence a powered-off node and release all its allocations immediately.",
        footer = {
            "",
            "Fence only a node that is really down: if a task still runs there, two tasks will use the same device or data. A node whose "
                    + "agent responds cannot be fenced.",
            "",
            "Examples:",
            "  ssctl node fence node-17 --powered-off --reason \"taken out of the rack\"",
            "  ssctl node fence node-17 --powered-off --confirm node-17      in a script that switched it off"
        })
public final class NodeFence extends ClusterCommand {

    @Parameters(paramLabel = "NODE", description = "Node name.")
    private String name = "";

    @Option(
            names = "--powered-off",
            description =
                    "Confirm that the machine is powered off, or permanently isolated from everything its tasks could access. Required.")
    private boolean poweredOff;

    @Option(
            names = "--confirm",
            paramLabel = "NODE",
            description = "Repeat the node name to skip the confirmation prompt.")
    private String confirm = "";

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to record on the node.")
    private String reason = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public NodeFence(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (!poweredOff) {
            throw CliException.usage("--powered-off: missing (expected: given; switch the machine off first)");
        }
        if (!confirm.isEmpty() && !confirm.equals(name)) {
            throw CliException.usage("--confirm: " + confirm + " (expected: " + name + ")");
        }
        // Target the node's current epoch, so that a delayed request cannot fence a machine that has rejoined.
        long epoch = session.call(
                        NodesGrpc.getGetNodeMethod(),
                        GetNodeRequest.newBuilder().setName(name).build())
                .getNode()
                .getStatus()
                .getEpoch();
        if (confirm.isEmpty()) {
            consent();
        }
        FenceNodeResponse reply = session.call(
                NodesGrpc.getFenceNodeMethod(),
                FenceNodeRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setName(name)
                        .setPoweredOff(true)
                        .setReason(reason)
                        .setExpectedEpoch(epoch)
                        .build());
        context.out().println(name + " fenced at revision " + reply.getRevision());
        return ExitCode.DONE;
    }

    private void consent() {
        new ConfirmationPrompt(context)
                .require(
                        "Everything that " + name
                                + " holds will be given to others. If anything still runs there, two tasks "
                                + "will use the same devices and data.",
                        name,
                        "--confirm NODE");
    }
}
