package io.surestate.cli.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.AllocationText;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows the history of allocations ({@code ssctl ledger history}). */
@Command(
        description =
                "Show the history of allocations, with owner, time and scheduler: every change, grouped by allocation, oldest first "
                        + "within each. PLAN REVISION is the revision that committed the plan.",
        footer = {
            "",
            "Examples:",
            "  ssctl ledger history node-17                   all of a node",
            "  ssctl ledger history node-17/3                 its device 3",
            "  ssctl ledger history count-up                  a job, live or finished",
            "  ssctl ledger history 00000000000000a3-000001   an allocation"
        })
public final class LedgerHistory extends ClusterCommand {

    @Parameters(
            paramLabel = "SUBJECT",
            description = "ALLOCATION, NODE, NODE/DEVICE or JOB. If a node and a job share a name, the node is chosen; "
                    + "use the uid to select the job.")
    private String subject = "";

    @Mixin
    private final OutputOption output = new OutputOption();

    public LedgerHistory(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ListHistoryRequest request = HistorySubject.find(session, subject);
        Owners owners = new Owners();
        List<Allocation> changes = changes(session, request, owners);
        if (changes.isEmpty() && request.hasDevice()) {
            HistorySubject.requireNode(session, request.getDevice().getNode());
        }
        if (changes.isEmpty() && output.format() == OutputFormat.TABLE) {
            context.err().println("No allocation history for " + subject + ".");
            return ExitCode.DONE;
        }
        printer(output).messages("changes", changes, Allocation::getId, () -> table(changes, owners));
        return ExitCode.DONE;
    }

    static List<Allocation> changes(Session session, ListHistoryRequest request, Owners owners) {
        List<Allocation> changes = new ArrayList<>();
        for (ListHistoryResponse reply : session.pages(
                LedgerGrpc.getListHistoryMethod(),
                page -> request.toBuilder().setPage(page).build(),
                ListHistoryResponse::getPage)) {
            changes.addAll(reply.getChangesList());
            owners.addAll(reply.getChangesList(), reply.getJobNamesList());
        }
        return changes;
    }

    private static String table(List<Allocation> changes, Owners owners) {
        Table table = new Table(
                "REVISION",
                "TIME (UTC)",
                "ALLOCATION",
                "STATE",
                "NODE",
                "OWNER",
                "DEVICES",
                "PLAN REVISION",
                "SCHEDULER",
                "BY",
                "REASON");
        for (Allocation change : changes) {
            table.row(
                    change.getRevision(),
                    Ages.moment(change.getChangedMillis()),
                    change.getId(),
                    AllocationText.state(change),
                    change.getNode(),
                    owners.of(change),
                    AllocationText.devices(change),
                    change.getEpoch(),
                    change.getScheduler(),
                    change.getChangedBy().isEmpty() ? change.getPrincipal() : change.getChangedBy(),
                    change.getReason());
        }
        return table.toString();
    }
}
