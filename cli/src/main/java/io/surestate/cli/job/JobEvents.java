package io.surestate.cli.job;

import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import io.surestate.manifest.dialect.EnumNames;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows a job's event history ({@code ssctl job events}). */
@Command(
        description = "Show a job's history from the ledger, oldest first.",
        footer = {"", "Example:", "  ssctl job events count-up"})
public final class JobEvents extends ClusterCommand {

    @Parameters(paramLabel = "JOB", description = "Job name, uid or number.")
    private String job = "";

    @Mixin
    private final OutputOption output = new OutputOption();

    public JobEvents(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<JobEvent> events = events(session, job);
        printer(output).messages("events", events, event -> Long.toString(event.getRevision()), () -> table(events));
        return ExitCode.DONE;
    }

    /** The whole history of a job of the session's tenant, by name or uid. */
    public static List<JobEvent> events(Session session, String job) {
        return events(session, session.tenant(), job);
    }

    /** As {@link #events(Session, String)}, of any tenant. */
    public static List<JobEvent> events(Session session, String tenant, String job) {
        List<JobEvent> events = new ArrayList<>();
        for (ListJobEventsResponse reply : session.pages(
                JobsGrpc.getListJobEventsMethod(),
                page -> ListJobEventsRequest.newBuilder()
                        .setTenant(tenant)
                        .setJob(job)
                        .setPage(page)
                        .build(),
                ListJobEventsResponse::getPage)) {
            events.addAll(reply.getEventsList());
        }
        return events;
    }

    /** Shared with other views of a history. */
    public static String table(List<JobEvent> events) {
        Table table = new Table("TIME (UTC)", "REVISION", "ATTEMPT", "EVENT", "TASK", "NODE", "MESSAGE");
        for (JobEvent event : events) {
            table.row(
                    Ages.clock(event.getTimeMillis()),
                    event.getRevision(),
                    event.getAttempt(),
                    EnumNames.shortName(event.getKind().getValueDescriptor()),
                    event.getTask(),
                    event.getNode(),
                    message(event));
        }
        return table.toString();
    }

    private static String message(JobEvent event) {
        if (event.getPrincipal().isEmpty()) {
            return event.getMessage();
        }
        return "by " + event.getPrincipal() + (event.getMessage().isEmpty() ? "" : ": " + event.getMessage());
    }
}
