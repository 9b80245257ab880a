package io.surestate.cli.usage;

import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Reports device-hours ({@code ssctl usage}). */
@Command(
        description = "Show the device-hours and CPU hours that tenants, users or jobs have held and used.",
        footer = {
            "",
            "Examples:",
            "  ssctl usage --since 30d --by tenant",
            "  ssctl usage --month last --by tenant,model --subtenants",
            "  ssctl usage --start 2027-01-01 --by month,user",
            "  ssctl usage --since 7d --by job -o csv > week.csv",
            "  ssctl usage --since 7d --by label:sweep",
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

    @Mixin
    private final PeriodOptions periodOptions = new PeriodOptions();

    @Option(
            names = "--by",
            split = ",",
            paramLabel = "KEY",
            description =
                    "Print one row for each job, or for each combination of tenant, user, class, model and month, or of tenant, user, service and label:KEY. Default: tenant. With --losses: job or node, for each cause.")
    private List<String> by = List.of();

    @Option(names = "--subtenants", description = "Count the usage of a tenant also for each of its ancestors.")
    private boolean subtenants;

    @Option(
            names = "--all-columns",
            description = "With -o csv, add the column cpuHoursHeld, which the other formats always have.")
    private boolean allColumns;

    @Option(
            names = "--losses",
            description = "Give every device-hour of the period its cause, such as work, stall or repair.")
    private boolean losses;

    @Option(
            names = "--leases",
            description = "Show what holds and named allocations have kept, instead of jobs. The user is their owner.")
    private boolean leases;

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
        PeriodOptions.Period period = periodOptions.resolve(
                Ages.of(session.status()).nowMillis(), context.caller().zone());
        UsageKeys keys = UsageKeys.of(by);
        if (subtenants && (losses || keys.needJobs())) {
            throw CliException.usage("--subtenants: given (expected: not with --losses or --by job, service or label)");
        }
        if (leases && (losses || keys.needJobs())) {
            throw CliException.usage("--leases: given (expected: not with --losses or --by job, service or label)");
        }
        if (losses) {
            return new Losses(context, session, format).show(String.join(",", keys.given()), period);
        }
        UsageTotals totals = new UsageTotals(keys.columns());
        if (keys.needLabelsOrServices()) {
            session.requireLevel(FeatureLevels.USAGE_BY_LABEL, "--by service or label");
        }
        UsageReader reader = new UsageReader(session, period, keys, totals);
        if (leases) {
            reader.readLeases(subtenants);
        } else {
            reader.read(subtenants);
        }
        print(totals, reader.isIncomplete());
        reader.notes().forEach(context.err()::println);
        return ExitCode.DONE;
    }

    private void print(UsageTotals totals, boolean incomplete) {
        switch (format) {
            case TABLE -> context.out().print(totals.table());
            case CSV -> context.out().print(totals.csv(allColumns));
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
