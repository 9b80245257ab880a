package io.surestate.cli.units;

import io.surestate.api.v1.AcceleratorModel;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the compute units and classes of accelerator models ({@code ssctl units list}). */
@Command(
        description = "List the compute units and classes of accelerator models.",
        footer = {"", "Example:", "  ssctl units list"})
public final class UnitsList extends ClusterCommand {

    @Mixin
    private final OutputOption output = new OutputOption();

    public UnitsList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<AcceleratorModel> models = new UnitsTable(session).list();
        printer(output).messages("accelerators", models, AcceleratorModel::getModel, () -> table(models));
        return ExitCode.DONE;
    }

    private static String table(List<AcceleratorModel> models) {
        Table table = new Table("MODEL", "UNITS", "CLASSES");
        for (AcceleratorModel model : models) {
            table.row(
                    model.getModel(),
                    model.getUnitsList().stream()
                            .map(units -> units.getPrecision() + "=" + units.getUnits())
                            .collect(Collectors.joining(" ")),
                    String.join(",", model.getClassesList()));
        }
        return table.toString();
    }
}
