package io.surestate.cli.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationFilter;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListAllocationsRequest;
import io.surestate.api.v1.ListAllocationsResponse;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.AllocationText;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Table;
import io.surestate.manifest.Quantity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists allocations ({@code ssctl alloc list}). */
@Command(
        description = "List allocations by node.",
        footer = {
            "",
            "Examples:",
            "  ssctl alloc list --job count-up",
            "  ssctl alloc list --state releasing,held",
            "  ssctl alloc list --node node-17 -o json"
        })
public final class AllocList extends ClusterCommand {

    @Option(names = "--job", paramLabel = "JOB", description = "Only allocations of this job; name, uid or number.")
    private String job = "";

    @Option(names = "--node", paramLabel = "NODE", description = "Only on this node.")
    private String node = "";

    @Option(
            names = "--state",
            split = ",",
            paramLabel = "STATE",
            description = "Only in these states: held, nominated, bound, releasing.")
    private List<String> states = List.of();

    @Mixin
    private final LeaseFilter leases = new LeaseFilter();

    @Mixin
    private final OutputOption output = new OutputOption();

    public AllocList(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        AllocationFilter.Builder filter = AllocationFilter.newBuilder()
                .setTenant(session.tenant())
                .setNode(node)
                .setOwner(leases.owner())
                .addAllLabelSelector(leases.conditions());
        states.forEach(state -> filter.addStates(state(state)));
        if (!job.isEmpty()) {
            filter.setJobUid(uid(session));
        }
        Owners owners = new Owners();
        List<Allocation> held = allocations(session, filter.build(), owners);
        if (held.isEmpty() && !node.isEmpty()) {
            HistorySubject.requireNode(session, node);
        }
        if (held.isEmpty() && output.format() == OutputFormat.TABLE) {
            context.err().println("No allocations.");
            return ExitCode.DONE;
        }
        printer(output)
                .messages(
                        "allocations",
                        held,
                        Allocation::getId,
                        () -> table(held, owners, expiries(session, held), Ages.of(session.status())));
        return ExitCode.DONE;
    }

    private String uid(Session session) {
        GetJobRequest request = GetJobRequest.newBuilder()
                .setTenant(session.tenant())
                .setJob(job)
                .build();
        return session.call(JobsGrpc.getGetJobMethod(), request).getJob().getUid();
    }

    private static List<Allocation> allocations(Session session, AllocationFilter filter, Owners owners) {
        List<Allocation> held = new ArrayList<>();
        for (ListAllocationsResponse reply : session.pages(
                LedgerGrpc.getListAllocationsMethod(),
                page -> ListAllocationsRequest.newBuilder()
                        .setFilter(filter)
                        .setPage(page)
                        .build(),
                ListAllocationsResponse::getPage)) {
            held.addAll(reply.getAllocationsList());
            owners.addAll(reply.getAllocationsList(), reply.getJobNamesList());
        }
        return held;
    }

    private static AllocationState state(String text) {
        String name = "ALLOCATION_STATE_" + text.toUpperCase(Locale.ROOT);
        return Arrays.stream(AllocationState.values())
                .filter(state -> state.name().equals(name) && state != AllocationState.ALLOCATION_STATE_UNSPECIFIED)
                .findFirst()
                .orElseThrow(() ->
                        CliException.usage("--state: " + text + " (expected: held, nominated, bound, releasing)"));
    }

    /** Returns the expiry times of the holds behind these allocations. */
    private static Map<String, Long> expiries(Session session, List<Allocation> held) {
        boolean holds = held.stream().anyMatch(AllocList::isHeld);
        return holds
                ? HoldList.fetch(session, new LeaseFilter()).stream()
                        .collect(Collectors.toMap(Hold::getId, Hold::getExpiresMillis))
                : Map.of();
    }

    private static boolean isHeld(Allocation allocation) {
        return allocation.getState() == AllocationState.ALLOCATION_STATE_HELD;
    }

    private static String table(List<Allocation> held, Owners owners, Map<String, Long> expiries, Ages ages) {
        Table table = new Table("NODE", "ID", "OWNER", "STATE", "CPU", "MEMORY", "DEVICES", "AGE", "EXPIRES");
        for (Allocation allocation : held) {
            long milli = allocation.getClaim().getCoresList().stream()
                    .mapToLong(CoreShare::getMilli)
                    .sum();
            table.row(
                    allocation.getNode(),
                    allocation.getId(),
                    owners.of(allocation),
                    AllocationText.state(allocation),
                    Quantity.formatMilli(milli),
                    Quantity.formatBytes(allocation.getClaim().getMemoryBytes()),
                    allocation.getClaim().getDevicesCount(),
                    ages.since(allocation.getCreatedMillis()),
                    isHeld(allocation) ? ages.until(expiries.getOrDefault(allocation.getHold(), 0L)) : "");
        }
        return table.toString();
    }
}
