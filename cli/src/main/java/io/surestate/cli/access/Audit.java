package io.surestate.cli.access;

import io.surestate.api.ErrorCodes;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.AuditRecord;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ListAuditRecordsRequest;
import io.surestate.api.v1.ListAuditRecordsResponse;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import io.surestate.manifest.Quantity;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints audit records ({@code ssctl audit}). */
@Command(
        description = "Show who did what, from where, and whether it was allowed.",
        footer = {"", "Examples:", "  ssctl audit --since 1h --principal alice", "  ssctl audit --refused -o json"})
public final class Audit extends ClusterCommand {
    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Start, as an age (1h) or an RFC 3339 time. Default: 24h.")
    private String since = "24h";

    @Option(names = "--until", paramLabel = "TIME", description = "End, in the same forms. Default: now.")
    private String until = "";

    @Option(names = "--principal", paramLabel = "NAME", description = "Only calls by this principal.")
    private String principal = "";

    @Option(
            names = "--person",
            paramLabel = "NAME",
            description = "Only calls that were made on behalf of this person.")
    private String person = "";

    @Option(names = "--refused", description = "Only refused calls.")
    private boolean refused;

    @Option(names = "--limit", paramLabel = "N", description = "Show the newest N records, 1 to 5000. Default: 500.")
    private int limit = ApiLimits.PAGE_SIZE_DEFAULT;

    @Mixin
    private final OutputOption output = new OutputOption();

    public Audit(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (limit < 1 || limit > ApiLimits.PAGE_SIZE_MAX) {
            throw CliException.usage("--limit: " + limit + " (expected: 1-" + ApiLimits.PAGE_SIZE_MAX + ")");
        }
        long now = Ages.of(session.status()).nowMillis();
        long from = time("--since", since, now);
        long to = until.isEmpty() ? 0 : time("--until", until, now);
        if (!until.isEmpty() && to < from) {
            throw CliException.usage(Names.message("--until", until, "after --since " + since));
        }
        ListAuditRecordsResponse reply = session.call(
                AccessGrpc.getListAuditRecordsMethod(),
                ListAuditRecordsRequest.newBuilder()
                        .setSinceMillis(from)
                        .setUntilMillis(to)
                        .setPrincipal(principal)
                        .setOnBehalfOf(person)
                        .setTenant(session.tenant())
                        .setOnlyRefused(refused)
                        .setLimit(limit)
                        .build());
        List<AuditRecord> records = reply.getRecordsList();
        printer(output).messages("records", records, AuditRecord::getAction, () -> table(records));
        if (reply.getTruncated()) {
            context.err()
                    .println("Older records match too; add --until "
                            + Instant.ofEpochMilli(records.get(0).getTimeMillis()));
        }
        if (reply.getUnreachableServersCount() > 0) {
            context.err()
                    .println(
                            "Incomplete: no answer from " + String.join(", ", reply.getUnreachableServersList()) + ".");
            return ExitCode.UNAVAILABLE;
        }
        return ExitCode.DONE;
    }

    private static long time(String option, String text, long now) {
        try {
            return text.contains(":")
                    ? OffsetDateTime.parse(text).toInstant().toEpochMilli()
                    : now - Quantity.duration(option, text).toMillis();
        } catch (DateTimeException | IllegalArgumentException | ArithmeticException invalid) {
            throw CliException.usage(
                    Names.message(option, text, "an age such as 1h, or a time such as 2026-01-31T12:00:00Z"));
        }
    }

    private static String table(List<AuditRecord> records) {
        Table table = new Table("TIME (UTC)", "PRINCIPAL", "SOURCE", "ACTION", "TENANT", "TARGET", "RESULT");
        for (AuditRecord record : records) {
            table.row(
                    Ages.moment(record.getTimeMillis()),
                    record.getPrincipal() + (record.getOnBehalfOf().isEmpty() ? "" : " for " + record.getOnBehalfOf()),
                    record.getSource(),
                    record.getAction(),
                    record.getTenant(),
                    record.getTarget(),
                    result(record));
        }
        return table.toString();
    }

    private static String result(AuditRecord record) {
        if (!record.getAllowed()) {
            return "refused: " + record.getReason();
        }
        return record.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED
                ? "allowed"
                : "allowed, then " + ErrorCodes.shortName(record.getError());
    }
}
