package io.surestate.cli.job.submit;

import io.surestate.api.Capabilities;
import io.surestate.api.JobClasses;
import io.surestate.api.StagedFiles;
import io.surestate.api.TaskSizes;
import io.surestate.api.v1.Dependencies;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExplainJobRequest;
import io.surestate.api.v1.ExplainJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.api.v1.TaskGroup;
import io.surestate.cli.queue.ExplanationView;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.ClusterLevel;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.SizeReports;
import io.surestate.command.input.OutputPaths;
import io.surestate.command.input.Submitter;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.manifest.Quantity;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A job that is ready to be submitted.
 *
 * @param defaultMemory whether its only group gets the default memory
 */
record Submission(Job job, boolean defaultMemory) {
    /** The first suits a Python program. The others are for clusters on which the job would never fit with it. */
    private static final List<Long> MEMORY_DEFAULTS = List.of(1L << 30, 256L << 20, 64L << 20);

    private static final int EXPLAINED_MAX = 10;

    /** Of the fields in {@link #unsafeIfIgnored}. */
    private static final int LEVEL = 8;

    /** Returns the job as the server admitted it. */
    Job send(Session session, RequestHeader header, boolean allowFuture, Submitter submitter) {
        unsafeIfIgnored().ifPresent(field -> {
            if (session.status().getMeta().getFeatureLevel() < LEVEL) {
                throw CliException.refused(field + " (expected: a cluster at feature level " + LEVEL + ")");
            }
        });
        OutputPaths.check(job.getSpec(), submitter);
        if (!JobClasses.of(job.getSpec()).isEmpty()
                && session.status().getMeta().getFeatureLevel() < FeatureLevels.JOB_CLASSES) {
            throw CliException.refused(
                    "class, qos: set (expected: a cluster at feature level " + FeatureLevels.JOB_CLASSES + ")");
        }
        Dependencies dependencies = job.getSpec().getDependencies();
        if ((job.getSpec().getMinTimeLimitMillis() != 0 || dependencies.getAny() || dependencies.getKeepPending())
                && session.status().getMeta().getFeatureLevel() < FeatureLevels.DEPENDENCY_OPTIONS) {
            throw CliException.refused(
                    "minTimeLimit, dependencies.any, dependencies.keepPending: set (expected: a cluster"
                            + " at feature level " + FeatureLevels.DEPENDENCY_OPTIONS + ")");
        }
        if ((job.getSpec().hasSavesState()
                        || !job.getSpec().getStall().getPattern().isEmpty())
                && session.status().getMeta().getFeatureLevel() < FeatureLevels.SAVED_STATE) {
            throw CliException.refused("savesState, stall.pattern: set (expected: a cluster at feature level "
                    + FeatureLevels.SAVED_STATE + ")");
        }
        if (job.getSpec().getNoRequeue()) {
            ClusterLevel.of(session.status().getMeta()).require(FeatureLevels.NO_REQUEUE, "for noRequeue");
        }
        if (job.getSpec().getCheckpoint().getRollBackAfter() != 0) {
            ClusterLevel.of(session.status().getMeta())
                    .require(FeatureLevels.ROLLBACKS, "for checkpoint.rollBackAfter");
        }
        SubmitJobRequest.Builder request =
                SubmitJobRequest.newBuilder().setHeader(header).setJob(job).setAllowFuture(allowFuture);
        for (int choice = 0; ; choice++) {
            long memory = MEMORY_DEFAULTS.get(choice);
            if (defaultMemory) {
                request.getJobBuilder()
                        .getSpecBuilder()
                        .getGroupsBuilder(0)
                        .getResourcesBuilder()
                        .setMemoryBytes(memory);
            }
            try {
                SubmitJobResponse reply = session.call(JobsGrpc.getSubmitJobMethod(), request.build());
                reply.getWarningsList().forEach(submitter::warn);
                if (choice > 0) {
                    submitter.warn("the nodes are too small for the default memory; each task gets "
                            + Quantity.formatBytes(memory));
                }
                IneffectiveRequests.warnings(job.getSpec()).forEach(submitter::warn);
                return reply.getJob();
            } catch (SurestateException refused) {
                if (!defaultMemory
                        || refused.code() != ErrorCode.ERROR_CODE_UNSATISFIABLE
                        || choice == MEMORY_DEFAULTS.size() - 1) {
                    throw refused;
                }
            }
        }
    }

    /** A field that a server of 0.2.0 would ignore, to run the job anywhere, unisolated or without a limit. */
    private Optional<String> unsafeIfIgnored() {
        JobSpec spec = job.getSpec();
        if (spec.getTrusted()) {
            return Optional.of("UNSUPPORTED: trusted: true");
        }
        if (spec.getPoolsCount() > 0 || spec.getGroupsList().stream().anyMatch(group -> group.getPoolsCount() > 0)) {
            return Optional.of("ILLEGAL_STATE: pools: set");
        }
        if (spec.getNotifyCount() > 0 || StagedFiles.areNeededBy(spec)) {
            return Optional.of("ILLEGAL_STATE: notify, upload or inputs: set");
        }
        if (spec.getRegionsCount() > 0) {
            return Optional.of("ILLEGAL_STATE: regions: set");
        }
        if (spec.hasNetwork()) {
            return Optional.of("ILLEGAL_STATE: network: set");
        }
        if (spec.getGroupsList().stream()
                .map(TaskGroup::getResources)
                .anyMatch(own -> own.hasPower() || own.getPooledMemoryBytes() + own.getPooledStorageBytes() > 0)) {
            return Optional.of("ILLEGAL_STATE: resources: power or a pooled amount");
        }
        if (spec.getGroupsList().stream()
                .map(TaskGroup::getResources)
                .anyMatch(own -> own.getExpansionMemoryBytes() > 0 || Capabilities.areRequired(own))) {
            return Optional.of("ILLEGAL_STATE: resources: expansionMemory or capabilities");
        }
        return spec.getGroupsList().stream()
                .filter(TaskSizes::wantsAuto)
                .findFirst()
                .map(group -> "ILLEGAL_STATE: resources: auto");
    }

    /** Prints the result of a dry run, by default as a job file, and on standard error when the jobs would start. */
    static int printDryRun(CliContext context, Session session, List<Job> admitted, OutputFormat format) {
        print(context, admitted, format == OutputFormat.TABLE ? OutputFormat.YAML : format, "");
        context.out().flush();
        admitted.forEach(job -> context.err().println(job.getName() + " is valid; nothing was changed"));
        admitted.stream().limit(EXPLAINED_MAX).forEach(job -> explain(context, session, job));
        return ExitCode.DONE;
    }

    /** The job is valid even if the servers are too old or too busy to explain it. */
    private static void explain(CliContext context, Session session, Job job) {
        context.err().print(SizeReports.show(SizeReports.of(session, job)));
        try {
            ExplainJobResponse reply = session.call(
                    SchedulingGrpc.getExplainJobMethod(),
                    ExplainJobRequest.newBuilder().setDraft(job).build());
            context.err().print("\n" + ExplanationView.show(reply, Ages.of(session.status())));
        } catch (SurestateException refused) {
            if (refused.code() != ErrorCode.ERROR_CODE_UNSUPPORTED) {
                context.err()
                        .println("ssctl: no expected start: " + refused.detail().getMessage());
            }
        }
    }

    /**
     * Prints one job as itself and several as a list.
     *
     * @param outcome follows each name in table format
     */
    static void print(CliContext context, List<Job> admitted, OutputFormat format, String outcome) {
        Printer printer = new Printer(context.out(), format);
        Supplier<String> lines = () ->
                admitted.stream().map(job -> job.getName() + outcome + "\n").collect(Collectors.joining());
        if (admitted.size() == 1) {
            printer.one(Resource.of(admitted.get(0).getName(), admitted.get(0)), lines);
        } else {
            printer.messages("jobs", admitted, Job::getName, lines);
        }
    }
}
