package io.surestate.cli.queue;

import io.surestate.api.Names;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.CreateReservationRequest;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Recurrence;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.DomainOption;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import io.surestate.command.input.RequestIdOption;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HostList;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates an advance reservation ({@code ssctl reservation create}). */
@Command(
        description = "Reserve nodes for some tenants, or for maintenance, during a time window.",
        footer = {
            "",
            "Other jobs start on these nodes only if their time limit ends before the window. Those that still run when it begins are preempted.",
            "",
            "Examples:",
            "  ssctl reservation create firmware --nodes 'gpu[01-16]' --start 2031-01-31T06:00 --duration 2h",
            "  ssctl reservation create coolant --domain rack=r7 --start 2031-02-03T06:00 --duration 4h",
            "  ssctl reservation create nightly --nodes gpu01,gpu02 --for vision --start 2031-01-31T22:00 --duration 8h --repeat daily --time-zone Europe/Berlin"
        })
public final class ReservationCreate extends ClusterCommand {
    /** The values of {@code --repeat}. */
    enum Repeat {
        DAILY,
        WEEKLY
    }

    @Parameters(paramLabel = "NAME", description = "Name of the reservation.")
    private String name = "";

    @Option(
            names = "--nodes",
            paramLabel = "NODES",
            description = "Node names with commas and ranges, such as gpu[01-16].")
    private Optional<String> nodes = Optional.empty();

    @Mixin
    private final DomainOption domains = new DomainOption();

    @Option(
            names = "--for",
            split = ",",
            paramLabel = "TENANT",
            description = "Tenants that may use the nodes, with their descendants. Default: nobody.")
    private List<String> tenants = new ArrayList<>();

    @Option(
            names = "--start",
            paramLabel = "TIME",
            description =
                    "Start of the first window, such as 2031-01-31T22:00, with or without an offset. Default: now.")
    private String start = "now";

    @Option(
            names = "--duration",
            required = true,
            paramLabel = "DURATION",
            description = "Length of each window, such as 8h.")
    private String duration = "";

    @Option(
            names = "--repeat",
            paramLabel = "daily|weekly",
            description = "Repeat at the same local time. Default: once.")
    private Optional<Repeat> repeat = Optional.empty();

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "Time zone of --start and --repeat, such as Europe/Berlin. Default: UTC.")
    private String timeZone = "UTC";

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public ReservationCreate(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (nodes.isEmpty() && !domains.isGiven()) {
            throw CliException.usage("--nodes: missing (expected: names of nodes, or --domain)");
        }
        if (!ZoneId.getAvailableZoneIds().contains(timeZone)) {
            throw CliException.usage(Names.message("--time-zone", timeZone, "an IANA name, such as Europe/Berlin"));
        }
        AdvanceReservation.Builder reservation = AdvanceReservation.newBuilder()
                .setName(name)
                .addAllNodes(nodes.map(ReservationCreate::expand).orElse(List.of()))
                .addAllNodes(domains.nodes(context, session).stream()
                        .map(Node::getName)
                        .toList())
                .addAllTenants(tenants.stream().map(String::strip).toList())
                .setStartMillis(StartTime.millis("--start", start, ZoneId.of(timeZone)))
                .setDurationMillis(Durations.of("--duration", duration).toMillis())
                .setTimeZone(timeZone);
        repeat.ifPresent(period -> reservation.setRepeat(
                period == Repeat.DAILY ? Recurrence.RECURRENCE_DAILY : Recurrence.RECURRENCE_WEEKLY));
        session.call(
                SchedulingGrpc.getCreateReservationMethod(),
                CreateReservationRequest.newBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setReservation(reservation)
                        .build());
        context.out().println("reservation " + name + " created");
        return ExitCode.DONE;
    }

    private static List<String> expand(String nodes) {
        try {
            return HostList.expand(nodes).stream().map(String::strip).toList();
        } catch (HardwareException bad) {
            throw CliException.usage(
                    Names.message("--nodes", nodes, "up to " + NodeLimits.NODES_MAX + " names, as in gpu[01-16],cpu7"));
        }
    }
}
