package io.surestate.cli.ledger;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Message;
import io.surestate.api.Words;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.cli.job.JobEvents;
import io.surestate.cli.job.JobGet;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.job.JobPages;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.manifest.dialect.ManifestWriter;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Exports history as JSON lines ({@code ssctl export}). */
@Command(
        description =
                "Export history as JSON lines: finished jobs with their tasks, events and allocations, then released allocations without a job.",
        footer = {
            "",
            "The most recently submitted job comes first. For a full archive, export before retention deletes records (ssctl cluster history).",
            "",
            "Examples:",
            "  ssctl export > history.jsonl",
            "  ssctl export --since 25h | gzip > $(date -I).jsonl.gz"
        })
public final class Export extends ClusterCommand {

    @Option(
            names = "--since",
            paramLabel = "DURATION",
            description = "Only records that ended within this duration, such as 25h.")
    private @Nullable String since;

    @Option(names = "--unfinished", description = "Begin with the jobs that wait or run, whatever --since says.")
    private boolean unfinished;

    public Export(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        long age =
                since == null ? Long.MAX_VALUE : Durations.of("--since", since).toMillis();
        Printer printer = new Printer(context.out(), OutputFormat.JSON);
        long endedAfter = age == Long.MAX_VALUE ? 1 : Ages.of(session.status()).nowMillis() - age;
        ListJobsRequest request = ListJobsRequest.newBuilder()
                .setSummary(true)
                .setFilter(JobFilter.newBuilder()
                        .setStartMillis(Math.max(0, endedAfter))
                        .addPhases(JobPhase.JOB_PHASE_SUCCEEDED)
                        .addPhases(JobPhase.JOB_PHASE_FAILED)
                        .addPhases(JobPhase.JOB_PHASE_CANCELLED))
                .setIncludeFinished(true)
                .build();
        // In this order, a job that ends meanwhile is exported twice rather than not at all.
        if (unfinished) {
            export(session, ListJobsRequest.newBuilder().setSummary(true).build(), printer);
        }
        export(session, request, printer);
        ReleasedAllocations.each(
                session, endedAfter, changes -> printer.next(allocation(changes), changes.get(0)::getId));
        return ExitCode.DONE;
    }

    private void export(Session session, ListJobsRequest request, Printer printer) {
        int purged = 0;
        boolean continued = false;
        for (ListJobsResponse reply : new JobPages(session, request)) {
            for (Job job : reply.getJobsList()) {
                try {
                    printer.next(whole(session, job), job::getUid);
                } catch (SurestateException refused) {
                    if (refused.code() != ErrorCode.ERROR_CODE_NOT_FOUND) {
                        throw refused;
                    }
                    purged++;
                }
            }
            continued |= reply.getPage().getContinued();
            session.forgetReplies();
        }
        if (purged > 0) {
            context.err()
                    .println("The export lacks at least " + Words.counted(purged, "job")
                            + " that the cluster purged meanwhile.");
        } else if (continued
                && session.status().getMeta().getHistoryMarks().getPurgedMillis()
                        > request.getFilter().getStartMillis()) {
            context.err().println("The export may lack jobs that the cluster purged meanwhile.");
        }
    }

    private static Resource allocation(List<Allocation> changes) {
        String id = changes.get(0).getId();
        return new Resource(id, (writer, out) -> {
            out.writeStringField("allocation", id);
            list("allocations", changes, writer, out);
        });
    }

    private static Resource whole(Session session, Job job) {
        GetJobResponse found = session.call(
                JobsGrpc.getGetJobMethod(),
                GetJobRequest.newBuilder()
                        .setTenant(job.getTenant())
                        .setJob(job.getUid())
                        .build());
        ListHistoryRequest ofJob =
                ListHistoryRequest.newBuilder().setJobUid(job.getUid()).build();
        List<Allocation> changes = LedgerHistory.changes(session, ofJob, new Owners());
        // A purged job has no allocations, and only this last request fails for it.
        List<JobEvent> events = JobEvents.events(session, job.getTenant(), job.getUid());
        return new Resource(job.getUid(), (writer, out) -> {
            JobGet.fields(found, writer, out);
            list("events", events, writer, out);
            list("allocations", changes, writer, out);
        });
    }

    private static void list(String key, List<? extends Message> messages, ManifestWriter writer, JsonGenerator out)
            throws IOException {
        out.writeFieldName(key);
        out.writeStartArray();
        for (Message message : messages) {
            out.writeStartObject();
            writer.fields(message, out);
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
