package io.surestate.cli.usage;

import io.surestate.api.limits.LossLimits;
import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.GetLossesRequest;
import io.surestate.api.v1.LossStatement;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.command.output.LossTable;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import java.time.Duration;

/** The statement of {@code ssctl usage --losses}. */
record Losses(CliContext context, Session session, Usage.Format format) {
    /** The server reads the history of the whole period for one reply. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /** Prints that of a period, and returns the exit code. */
    int show(String rows, PeriodOptions.Period period) {
        long length = period.endMillis() - period.startMillis();
        if (!rows.matches("|job|node")) {
            throw Values.bad("--by", rows, "job or node, with --losses");
        }
        if (length > Duration.ofDays(LossLimits.WINDOW_DAYS_MAX).toMillis()) {
            throw Values.bad(
                    period.option(), period.text(), "at most " + LossLimits.WINDOW_DAYS_MAX + "d, with --losses");
        }
        LossStatement statement = session.call(
                AccountingGrpc.getGetLossesMethod(),
                GetLossesRequest.newBuilder()
                        .setTenant(session.tenant())
                        .setStartMillis(period.startMillis())
                        .setEndMillis(period.endMillis())
                        .setLimit(rows.isEmpty() ? 0 : LossLimits.SHARES_MAX)
                        .build(),
                PATIENCE);
        switch (format) {
            case TABLE ->
                context.out()
                        .print(
                                rows.isEmpty()
                                        ? LossTable.of(statement)
                                        : LossRows.of(statement, rows).table());
            case CSV -> context.out().print(LossRows.of(statement, rows).csv());
            case JSON, YAML ->
                new Printer(context.out(), OutputFormat.valueOf(format.name()))
                        .one(Resource.of("losses", statement), () -> "");
        }
        if (!session.tenant().isEmpty()) {
            context.err()
                    .println(
                            statement.getCapacityDeviceHours() == 0
                                    ? "Tenant " + session.tenant() + " held no devices in this period."
                                    : "Only the devices that tenant " + session.tenant() + " held are counted.");
        }
        if (statement.getIncomplete()) {
            context.err()
                    .println(
                            "Some history of this period is missing, so its time has a wrong cause; see ssctl cluster history.");
        }
        if (statement.getApproximate()) {
            context.err()
                    .println("The period cuts a half hour whose jobs were purged, and has a proportional part of it.");
        }
        if (statement.getApproximateShares()) {
            context.err().println("The hours of jobs and nodes are estimated from the largest of each day.");
        }
        return ExitCode.DONE;
    }
}
