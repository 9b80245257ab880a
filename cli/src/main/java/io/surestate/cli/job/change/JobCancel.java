package io.surestate.cli.job.change;

import io.surestate.api.ElementName;
import io.surestate.api.ElementRange;
import io.surestate.api.ErrorCodes;
import io.surestate.api.IndexSet;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobPhases;
import io.surestate.command.follow.JobReader;
import io.surestate.command.input.ConfirmationPrompt;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.job.JobBatches;
import io.surestate.command.job.JobLookup;
import java.util.List;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Cancels a job ({@code ssctl job cancel}). */
@Command(
        description = "Cancel a job; its tasks get a grace period to exit.",
        footer = {
            "",
            "Examples:",
            "  ssctl job cancel count-up --reason \"wrong data\"",
            "  ssctl job cancel count-up --force --yes      when its node does not answer and the name is needed"
        })
public final class JobCancel extends ClusterCommand {

    @Parameters(
            paramLabel = "JOB",
            description = "Job name, uid or number; or elements such as sweep_7 and sweep_[7-9].")
    private String job = "";

    @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to record in the job's history.")
    private String reason = "";

    @Option(
            names = "--generation",
            paramLabel = "N",
            description = "Require the job to be at this generation. Default: any.")
    private long generation;

    @Option(
            names = "--force",
            description =
                    "End the job without waiting for its tasks. Their allocations stay RELEASING until their nodes "
                            + "confirm that the tasks have exited.")
    private boolean force;

    @Option(names = "--yes", description = "Skip the confirmation prompt.")
    private boolean yes;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public JobCancel(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (force && !yes) {
            new ConfirmationPrompt(context)
                    .require(
                            "The job ends now and its name is freed, but its tasks may still be running. Their "
                                    + "allocations stay RELEASING, and cannot be reused, until their nodes confirm that the tasks have exited.",
                            "yes",
                            "--yes");
        }
        ElementRange.parse(job)
                .ifPresentOrElse(range -> cancel(session, range), () -> cancel(session, job, mutation.requestId()));
        return ExitCode.DONE;
    }

    /** Elements that have finished meanwhile are skipped. */
    private void cancel(Session session, ElementRange range) {
        IndexSet indices;
        try {
            indices = IndexSet.parse(range.indices());
        } catch (IllegalArgumentException malformed) {
            throw CliException.usage(
                    job + " (expected: indices such as [1-3,7], at most " + JobLimits.ARRAY_ELEMENTS_MAX + ")");
        }
        JobReader reader = new JobReader(context, session);
        Job whole = reader.get(range.array()).getJob();
        String array = whole.getUid();
        boolean together = generation == 0
                && mutation.requestId().isEmpty()
                && whole.getStatus().hasArray()
                && new JobBatches(session).suits(indices.size());
        IndexSet rest = together ? cancelTogether(session, whole, indices) : indices;
        rest.stream().forEach(index -> {
            String element = new ElementName(array, index).toString();
            if (!JobPhases.isFinished(reader.get(element).getJob())) {
                cancel(session, element, mutation.requestId().isEmpty() ? "" : mutation.requestId() + "." + index);
            }
        });
    }

    /** Cancels elements with one command. It stops at the first index that the array lacks, and returns that one if there is any. */
    private IndexSet cancelTogether(Session session, Job array, IndexSet indices) {
        IndexSet all = IndexSet.parse(array.getSpec().getArray().getIndices());
        IndexSet known = IndexSet.of(indices.stream().takeWhile(all::contains));
        IndexSet unfinished = IndexSet.of(IntStream.concat(
                        IndexSet.parse(array.getStatus().getArray().getQueued()).stream(),
                        live(session, array).stream())
                .filter(known::contains));
        if (unfinished.size() > 0) {
            new JobBatches(session).cancel(List.of(array.getUid() + "_[" + unfinished + "]"), reason, force);
            IndexSet stopping = live(session, array);
            unfinished.stream()
                    .forEach(index ->
                            report(new ElementName(array.getName(), index).toString(), !stopping.contains(index)));
        }
        return IndexSet.of(indices.minus(known).stream().limit(1));
    }

    private static IndexSet live(Session session, Job array) {
        return IndexSet.of(new JobLookup(session)
                .elements(array, false).stream()
                        .mapToInt(job -> job.getElement().getIndex()));
    }

    private void report(String name, boolean finished) {
        context.out().println(name + (finished ? " cancelled" : " is being cancelled"));
    }

    private void cancel(Session session, String id, String requestId) {
        CancelJobRequest request = CancelJobRequest.newBuilder()
                .setHeader(session.header(requestId))
                .setJob(id)
                .setReason(reason)
                .setExpectedGeneration(generation)
                .setForce(force)
                .build();
        Job answered;
        try {
            answered = session.call(JobsGrpc.getCancelJobMethod(), request).getJob();
        } catch (SurestateException refused) {
            if (isOver(session, id, refused.code())) {
                throw CliException.refused(ErrorCodes.shortName(refused.code()) + ": "
                        + refused.detail().getMessage()
                        + "\nThe job has finished already. It stays in the history until the limits of"
                        + " ssctl cluster history remove it.");
            }
            throw refused;
        }
        report(answered.getName(), JobPhases.isFinished(answered));
    }

    /** A finished job is refused as not found if it is given by name. */
    private boolean isOver(Session session, String id, ErrorCode code) {
        try {
            return (code == ErrorCode.ERROR_CODE_NOT_FOUND || code == ErrorCode.ERROR_CODE_ILLEGAL_STATE)
                    && JobPhases.isFinished(session.call(
                                    JobsGrpc.getGetJobMethod(),
                                    GetJobRequest.newBuilder()
                                            .setTenant(session.tenant())
                                            .setJob(id)
                                            .build())
                            .getJob());
        } catch (SurestateException unknown) {
            return false;
        }
    }
}
