package io.surestate.cli.consumables;

import io.surestate.api.v1.CountableUse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists cluster-wide consumable resources and their usage ({@code ssctl consumables list}). */
@Command(
        description = "List cluster-wide consumable resources and their usage.",
        footer = {"", "Example:", "  ssctl consumables list"})
public final class ConsumablesList extends ClusterCommand {

    @Mixin
    private final OutputOption output = new OutputOption();

    public ConsumablesList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<CountableUse> uses = new ConsumablesTable(session).list();
        printer(output).messages("countables", uses, CountableUse::getName, () -> table(uses));
        return ExitCode.DONE;
    }

    private static String table(List<CountableUse> uses) {
        Table table = new Table("NAME", "TOTAL", "HELD", "FREE");
        for (CountableUse use : uses) {
            table.row(
                    use.getName(),
                    Long.toString(use.getTotal()),
                    use.getHeld() + (use.getHeld() > use.getTotal() ? " (oversubscribed)" : ""),
                    Long.toString(use.getFree()));
        }
        return table.toString();
    }
}
