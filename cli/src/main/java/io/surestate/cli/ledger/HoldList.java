package io.surestate.cli.ledger;

import io.surestate.api.v1.HeldGang;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHoldsRequest;
import io.surestate.api.v1.ListHoldsResponse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import io.surestate.manifest.dialect.EnumNames;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists active holds ({@code ssctl hold list}). */
@Command(
        description = "List active holds, oldest first.",
        footer = {
            "",
            "Examples:",
            "  ssctl hold list",
            "  ssctl hold list --all                     include holds that ended in the last hour"
        })
public final class HoldList extends ClusterCommand {

    @Option(names = "--all", description = "Include holds confirmed, released or expired in the last hour.")
    private boolean all;

    @Mixin
    private final LeaseFilter leases = new LeaseFilter();

    @Mixin
    private final OutputOption output = new OutputOption();

    public HoldList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<Hold> holds = fetch(session, leases).stream()
                .filter(hold -> all || hold.getState() == HoldState.HOLD_STATE_STANDING)
                .toList();
        if (holds.isEmpty() && output.format() == OutputFormat.TABLE) {
            context.err().println(all ? "No holds." : "No active holds; --all shows recently ended ones.");
            return ExitCode.DONE;
        }
        printer(output).messages("holds", holds, Hold::getId, () -> table(holds, Ages.of(session.status())));
        return ExitCode.DONE;
    }

    private static String table(List<Hold> holds, Ages ages) {
        Table table = new Table("ID", "STATE", "TENANT", "SCHEDULER", "FOR", "ALLOCATIONS", "AGE", "EXPIRES", "OWNER");
        for (Hold hold : holds) {
            boolean active = hold.getState() == HoldState.HOLD_STATE_STANDING;
            table.row(
                    hold.getId(),
                    EnumNames.shortName(hold.getState().getValueDescriptor()),
                    hold.getTenant(),
                    hold.getScheduler(),
                    owners(hold.getGangsList()),
                    hold.getAllocations(),
                    ages.since(hold.getCreatedMillis()),
                    active ? ages.until(hold.getExpiresMillis()) : "",
                    hold.getPrincipal());
        }
        return table.toString();
    }

    private static String owners(List<HeldGang> gangs) {
        String first = gangs.isEmpty() ? "" : owner(gangs.get(0));
        return gangs.size() > 1 ? first + " and " + (gangs.size() - 1) + " more" : first;
    }

    private static String owner(HeldGang gang) {
        return gang.getJobUid().isEmpty() ? "name " + gang.getName() : "job " + gang.getJobUid();
    }

    /** Fetches the holds, oldest first. */
    static List<Hold> fetch(Session session, LeaseFilter filter) {
        List<Hold> holds = new ArrayList<>();
        for (ListHoldsResponse reply : session.pages(
                LedgerGrpc.getListHoldsMethod(),
                page -> ListHoldsRequest.newBuilder()
                        .setTenant(session.tenant())
                        .setOwner(filter.owner())
                        .addAllLabelSelector(filter.conditions())
                        .setPage(page)
                        .build(),
                ListHoldsResponse::getPage)) {
            holds.addAll(reply.getHoldsList());
        }
        return holds;
    }
}
