package io.surestate.cli.queue;

import io.surestate.api.HostRanges;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ListReservationsRequest;
import io.surestate.api.v1.Recurrence;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import io.surestate.manifest.dialect.EnumNames;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists advance reservations ({@code ssctl reservation list}). */
@Command(
        description = "List advance reservations with their present or next window.",
        footer = {"", "Example:", "  ssctl reservation list"})
public final class ReservationList extends ClusterCommand {
    @Mixin
    private final OutputOption output = new OutputOption();

    public ReservationList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<AdvanceReservation> reservations = session.call(
                        SchedulingGrpc.getListReservationsMethod(), ListReservationsRequest.getDefaultInstance())
                .getReservationsList();
        printer(output)
                .messages(
                        "reservations",
                        reservations,
                        AdvanceReservation::getName,
                        () -> table(reservations, Ages.of(session.status())));
        return ExitCode.DONE;
    }

    private static String table(List<AdvanceReservation> reservations, Ages ages) {
        Table table = new Table("NAME", "STATE", "START (UTC)", "DURATION", "REPEAT", "FOR", "NODES");
        for (AdvanceReservation reservation : reservations) {
            long next = reservation.getNextStartMillis();
            String state = next <= ages.nowMillis() ? "ACTIVE" : "UPCOMING";
            table.row(
                    reservation.getName(),
                    next == 0 ? "ENDED" : state,
                    Ages.moment(next == 0 ? reservation.getStartMillis() : next),
                    Ages.length(reservation.getDurationMillis()),
                    reservation.getRepeat() == Recurrence.RECURRENCE_UNSPECIFIED
                            ? ""
                            : (EnumNames.shortName(reservation.getRepeat().getValueDescriptor()) + " "
                                            + reservation.getTimeZone())
                                    .strip(),
                    String.join(",", reservation.getTenantsList()),
                    HostRanges.of(reservation.getNodesList()));
        }
        return table.toString();
    }
}
