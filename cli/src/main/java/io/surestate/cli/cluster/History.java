package io.surestate.cli.cluster;

import io.surestate.api.Names;
import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetHistoryReachRequest;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.HistoryReach;
import io.surestate.api.v1.SetHistoryLimitsRequest;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.input.Truth;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Sizes;
import io.surestate.command.output.Table;
import io.surestate.manifest.Quantity;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows history usage and sets retention limits ({@code ssctl cluster history}). */
@Command(
        description = "Show the size of the history, or set its retention limits.",
        footer = {
            "",
            "History consists of finished jobs with their tasks and events, and released allocations. When it is full, the oldest records",
            "are permanently deleted. The sums of usage remain.",
            "",
            "Examples:",
            "  ssctl cluster history",
            "  ssctl cluster history --max-size 4Gi --max-age 90d",
            "  ssctl cluster history --max-age none",
            "  ssctl cluster history --details-first true"
        })
public final class History extends ClusterCommand {
    private static final String NONE = "none";
    private static final long LONG_MILLIS = Duration.ofDays(3_653).toMillis();

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            description = "Delete records older than this: 1h or more, or none. An omitted limit is unchanged.")
    private @Nullable String maxAge;

    @Option(
            names = "--max-size",
            paramLabel = "SIZE",
            description =
                    "Delete the oldest records above this size: 1Mi or more, or none. A server needs up to four times as much disk space.")
    private @Nullable String maxSize;

    @Option(
            names = "--details-first",
            arity = "1",
            converter = Truth.Converter.class,
            paramLabel = "true|false",
            description =
                    "Above the size, delete the scripts and variables of the oldest jobs before any record. More jobs stay, but fewer can be requeued.")
    private @Nullable Truth detailsFirst;

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final OutputOption output = new OutputOption();

    public History(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        ClusterMeta meta = session.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
                .getMeta();
        ClusterMeta shown = maxAge == null && maxSize == null && detailsFirst == null ? meta : limit(session, meta);
        Optional<HistoryReach> reach = reach(session);
        Resource resource = new Resource(shown.getClusterId(), (writer, out) -> {
            writer.fields(shown, out);
            if (reach.isPresent()) {
                out.writeObjectFieldStart("historyReach");
                writer.fields(reach.get(), out);
                out.writeEndObject();
            }
        });
        printer(output).one(resource, () -> table(shown, reach));
        return ExitCode.DONE;
    }

    /** It is empty if the server does not say. That does not fail the command, which may have changed a limit already. */
    private Optional<HistoryReach> reach(Session session) {
        try {
            return Optional.of(session.call(
                    AccountingGrpc.getGetHistoryReachMethod(), GetHistoryReachRequest.getDefaultInstance()));
        } catch (SurestateException refused) {
            if (refused.code() != ErrorCode.ERROR_CODE_PERMISSION_DENIED) {
                context.err().println("note: how far back the history goes is left out: " + refused.getMessage());
            }
            return Optional.empty();
        }
    }

    private ClusterMeta limit(Session session, ClusterMeta present) {
        HistoryLimits.Builder limits = present.getHistoryLimits().toBuilder();
        if (detailsFirst != null) {
            limits.setDetailsFirst(detailsFirst == Truth.TRUE);
        }
        if (maxAge != null) {
            limits.setAgeMillis(maxAge.equals(NONE) ? 0 : millis(maxAge));
        }
        if (maxSize != null) {
            limits.setBytes(maxSize.equals(NONE) ? 0 : bytes(maxSize));
        }
        return session.call(
                        ClusterGrpc.getSetHistoryLimitsMethod(),
                        SetHistoryLimitsRequest.newBuilder()
                                .setHeader(session.header(mutation.requestId()))
                                .setLimits(limits)
                                .build())
                .getMeta();
    }

    private static long millis(String typed) {
        long millis = Durations.of("--max-age", typed).toMillis();
        if (millis < LogLimits.HISTORY_AGE_MILLIS_MIN || millis > LogLimits.HISTORY_AGE_MILLIS_MAX) {
            throw CliException.usage(Names.message("--max-age", typed, "1h to 100 years, or none"));
        }
        return millis;
    }

    private static long bytes(String typed) {
        try {
            long bytes = Quantity.bytes("--max-size", typed);
            if (bytes != 0 && bytes < LogLimits.HISTORY_BYTES_MIN) {
                throw CliException.usage(Names.message("--max-size", typed, "1Mi or more, or none"));
            }
            return bytes;
        } catch (IllegalArgumentException bad) {
            throw CliException.usage(String.valueOf(bad.getMessage()));
        }
    }

    private static String table(ClusterMeta meta, Optional<HistoryReach> known) {
        HistoryLimits limits = meta.getHistoryLimits();
        Table table = new Table()
                .row("Finished jobs:", meta.getFinishedJobs())
                .row("Size:", size(meta))
                .row("Max size:", limits.getBytes() == 0 ? NONE : Quantity.formatBytes(limits.getBytes()))
                .row("Max age:", limits.getAgeMillis() == 0 ? NONE : Quantity.formatDuration(limits.getAgeMillis()))
                .row(
                        "Details first:",
                        limits.getDetailsFirst()
                                ? "yes"
                                : "no; to keep more jobs: ssctl cluster history --details-first true");
        known.ifPresent(reach -> table.row("Jobs in the last day:", reach.getJobsPerDay())
                .row("Details:", extent(reach.getDetailsFromMillis()) + kept(reach.getDetailsKeptMillis()))
                .row("Records:", extent(reach.getRecordsFromMillis()) + kept(reach.getRecordsKeptMillis()))
                .row("Sums of usage:", extent(reach.getSumsFromMillis())));
        return table.toString();
    }

    private static String extent(long fromMillis) {
        return fromMillis == 0 ? "complete" : "complete from " + Ages.moment(fromMillis);
    }

    private static String kept(long millis) {
        String length = millis > LONG_MILLIS ? "over ten years" : Ages.length(millis);
        return millis == 0 ? "" : "; kept for " + length + " at that rate";
    }

    private static String size(ClusterMeta meta) {
        return meta.getHistoryUncountedBefore() == 0 ? Sizes.about(meta.getHistoryBytes()) : "not counted yet";
    }

    /** Formats the history size for {@code ssctl status}, with a hint if it is unlimited. */
    static String summary(ClusterMeta meta) {
        HistoryLimits limits = meta.getHistoryLimits();
        if (limits.getBytes() > 0) {
            return size(meta) + " of " + Quantity.formatBytes(limits.getBytes());
        }
        return meta.getFinishedJobs()
                + " finished jobs, no size limit; to set one: ssctl cluster history --max-size 4Gi";
    }
}
