package io.surestate.cli.node;

import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.HardwareFile;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.output.OutputOption;
import io.surestate.manifest.hardware.Hardware;
import io.surestate.manifest.hardware.HardwareFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Registers planned nodes ({@code ssctl node register}). */
@Command(
        description = "Register planned nodes, which have no agent and are not schedulable.",
        footer = {
            "",
            "The file describes one node (compute_units, network, storage), or lists nodes in the format of 'ssctl node list -o yaml'.",
            "A planned node of the same name is replaced. When an agent registers under that name, its discovered hardware replaces the description.",
            "",
            "Examples:",
            "  ssctl node register -f node.yaml --name planned-1",
            "  ssctl node list -o yaml | ssctl node register -f - --server other:7400"
        })
public final class NodeRegister extends ClusterCommand {

    @Option(names = "-f", paramLabel = "FILE", required = true, description = "YAML or JSON; - = standard input.")
    private String file = "";

    @Option(
            names = "--name",
            paramLabel = "NODE",
            description = "Node name for a single-node file. Default: the name in the file, else the file name.")
    private String name = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public NodeRegister(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        Hardware read = new HardwareFile(file, HardwareFormat.SURESTATE, "", name).read(context.in());
        HardwareView.show(context, output.format(), PlannedNodes.register(session, read, mutation.requestId()));
        return ExitCode.DONE;
    }
}
