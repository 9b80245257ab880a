package io.surestate.cli.usage;

import io.surestate.api.NameLists;
import io.surestate.api.Words;
import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.ListUsageRequest;
import io.surestate.api.v1.ListUsageResponse;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.input.Values;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Reports device-hours ({@code ssctl usage}). */
@Command(
        description = "Show the device-hours that tenants, users or jobs have held and used.",
        footer = {
            "",
            "Examples:",
            "  ssctl usage --since 30d --by tenant",
            "  ssctl usage --since 7d --by job -o csv > week.csv",
            "  ssctl usage --losses --since 7d"
        })
public final class Usage extends ClusterCommand {
    /** The formats of this report. */
    enum Format {
        TABLE,
        CSV,
        JSON,
        YAML
    }

    /** The values of {@code --by}. */
    enum Rows {
        TENANT,
        USER,
        JOB,
        NODE
    }

    @Option(names = "--since", paramLabel = "DURATION", description = "Count this much time before now. Default: 30d.")
    private String since = "30d";

    @Option(
            names = "--by",
            paramLabel = "tenant|user|job|node",
            description =
                    "Print one row for each of these. Default: tenant. With --losses: job or node, for each cause.")
    private @Nullable Rows by;

    @Option(
            names = "--losses",
            description = "Give every device-hour of the period its cause, such as work, stall or repair.")
    private boolean losses;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: table, csv, json or yaml. Default: table.")
    private Format format = Format.TABLE;

    public Usage(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        long length = Durations.of("--since", since).toMillis();
        long now = Ages.of(session.status()).nowMillis();
        if (losses) {
            return new Losses(context, session, format).show(by, since, now);
        }
        if (by == Rows.NODE) {
            throw Values.bad("--by", "node", "tenant, user or job; node only with --losses");
        }
        ListUsageRequest.Builder request = ListUsageRequest.newBuilder()
                .setTenant(session.tenant())
                .setStartMillis(Math.max(0, now - length))
                .setEndMillis(now);
        UsageTotals totals = new UsageTotals(UsageTotals.Grouping.valueOf(
                Objects.requireNonNullElse(by, Rows.TENANT).name()));
        boolean incomplete = false;
        Map<String, List<String>> elsewhere = new TreeMap<>();
        for (ListUsageResponse reply : session.pages(
                AccountingGrpc.getListUsageMethod(),
                page -> request.setPage(page).build(),
                ListUsageResponse::getPage)) {
            reply.getJobsList().forEach(totals::add);
            session.forgetReplies();
            incomplete |= reply.getIncomplete();
            reply.getRemoteJobsList()
                    .forEach(job -> elsewhere
                            .computeIfAbsent(job.getRegion(), first -> new ArrayList<>())
                            .add(job.getName()));
        }
        print(totals, incomplete);
        elsewhere.forEach((region, jobs) -> context.err()
                .println("Region " + region + " accounts for " + Words.counted(jobs.size(), "job") + " sent there ("
                        + NameLists.of(jobs) + "); see ssctl --region " + region + " usage."));
        if (incomplete) {
            context.err().println("History limits may have removed jobs of this period; see ssctl cluster history.");
        }
        return ExitCode.DONE;
    }

    private void print(UsageTotals totals, boolean incomplete) {
        switch (format) {
            case TABLE -> context.out().print(totals.table());
            case CSV -> context.out().print(totals.csv());
            case JSON, YAML ->
                new Printer(context.out(), OutputFormat.valueOf(format.name()))
                        .one(
                                new Resource("usage", (writer, out) -> {
                                    totals.write(out);
                                    out.writeBooleanField("incomplete", incomplete);
                                }),
                                totals::table);
        }
    }
}
