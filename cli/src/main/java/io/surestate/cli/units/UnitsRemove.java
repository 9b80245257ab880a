package io.surestate.cli.units;

import io.surestate.api.v1.AcceleratorModel;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Removes a model from the accelerator performance table ({@code ssctl units remove}). */
@Command(
        description = "Remove a model from the accelerator performance table. Running jobs are unaffected.",
        footer = {"", "Example:", "  ssctl units remove MI300X"})
public final class UnitsRemove extends ClusterCommand {

    @Parameters(paramLabel = "MODEL", description = "Model name, as shown by ssctl units list.")
    private String model = "";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public UnitsRemove(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        UnitsTable table = new UnitsTable(session);
        if (table.list().stream().noneMatch(known -> known.getModel().equals(model))) {
            throw CliException.refused(
                    "NOT_FOUND: model: \"" + model + "\" (expected: one that ssctl units list shows)");
        }
        AcceleratorModel nothing = AcceleratorModel.newBuilder().setModel(model).build();
        table.set(nothing, mutation.requestId());
        context.out().println(model + " removed");
        return ExitCode.DONE;
    }
}
