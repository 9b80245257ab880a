package io.surestate.cli.node;

import io.surestate.api.DeviceCondition;
import io.surestate.api.HookFailures;
import io.surestate.api.Tees;
import io.surestate.api.node.ClosureText;
import io.surestate.api.node.Closures;
import io.surestate.api.node.DomainNames;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.AttestationVerdict;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.DrainWait;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.GetNodeResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeHealth;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.Quarantine;
import io.surestate.api.v1.RefusedAgent;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.cluster.ShownDomains;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Sizes;
import io.surestate.command.output.Table;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows one node ({@code ssctl node get}). */
@Command(
        description = "Show a node's hardware, state and free resources.",
        footer = {"", "Example:", "  ssctl node get node-17 -o yaml"})
public final class NodeGet extends ClusterCommand {

    @Parameters(paramLabel = "NODE", description = "Node name.")
    private String name = "";

    @Mixin
    private final OutputOption output = new OutputOption();

    public NodeGet(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        GetNodeRequest request = GetNodeRequest.newBuilder().setName(name).build();
        GetNodeResponse reply = node(session, request);
        NodeLists.Entry entry = new NodeLists.Entry(reply.getNode(), reply.getUsage());
        Optional<RefusedAgent> refused = RefusedAgents.of(session, name);
        printer(output)
                .one(
                        resource(entry, refused),
                        () -> view(
                                entry,
                                reply.getDrainWaitsList(),
                                refused,
                                Ages.of(session.status()),
                                DeviceShares.describe(session, entry.node()),
                                ShownDomains.of(session, List.of(entry.node()))));
        return ExitCode.DONE;
    }

    private static Resource resource(NodeLists.Entry entry, Optional<RefusedAgent> refused) {
        return new Resource(entry.node().getName(), (writer, out) -> {
            entry.resource().body().fields(writer, out);
            if (refused.isPresent()) {
                out.writeFieldName("refusedAgent");
                writer.write(refused.get(), out);
            }
        });
    }

    /** A node that never was registered may have an agent that is refused. */
    private static GetNodeResponse node(Session session, GetNodeRequest request) {
        try {
            return session.call(NodesGrpc.getGetNodeMethod(), request);
        } catch (SurestateException failure) {
            if (failure.code() != ErrorCode.ERROR_CODE_NOT_FOUND) {
                throw failure;
            }
            throw RefusedAgents.of(session, request.getName())
                    .<RuntimeException>map(agent -> CliException.refused("NOT_FOUND: node: " + request.getName()
                            + " is not registered; refused: " + RefusedAgents.summary(agent)))
                    .orElse(failure);
        }
    }

    private static String view(
            NodeLists.Entry entry,
            List<DrainWait> waits,
            Optional<RefusedAgent> refused,
            Ages ages,
            String shares,
            ShownDomains domains) {
        Node node = entry.node();
        NodeUsage usage = entry.usage();
        String due = domains.due(DomainNames.text(node.getSpec().getDomainsList()));
        Table table = new Table()
                .row("Name:", node.getName())
                .row("Id:", node.getId())
                .row("State:", NodeText.condition(node))
                .pair("Reason:", node.getStatus().getReason())
                .pair("Topology:", NodeText.location(node, domains.names()))
                .pair("Domain:", due.isEmpty() ? "" : "due for service: " + due)
                .pair("Labels:", NodeText.labels(node))
                .pair("Host:", node.getSpec().getHostname())
                .pair("System:", node.getSpec().getOs())
                .pair("Processor:", node.getSpec().getCpuModel())
                .row(
                        "Cpu free:",
                        NodeText.cores(usage.getCpuMillicoresFree()) + " of "
                                + NodeText.cores(usage.getCpuMillicoresTotal()))
                .row(
                        "Memory free:",
                        Sizes.about(usage.getMemoryBytesFree()) + " of " + Sizes.about(usage.getMemoryBytesTotal()))
                .row(
                        "Devices free:",
                        usage.getDevicesFree() + " of " + usage.getDevicesTotal()
                                + (DeviceCondition.of(node.getStatus()).isEmpty()
                                        ? ""
                                        : ", but a condition keeps tasks from them"))
                .row("Allocations:", usage.getAllocations());
        List<String> devices = NodeText.devices(node.getSpec().getDevicesList());
        devices.forEach(device -> table.row("Device:", device));
        table.pair("Shares:", shares);
        others(table, node.getSpec());
        node.getStatus()
                .getOversubscribedList()
                .forEach(over -> table.row("Oversubscribed:", NodeText.oversubscribed(over)));
        node.getStatus()
                .getQuarantinedList()
                .forEach(device -> table.row(
                        "Quarantined:",
                        "device " + device.getOrdinal() + ", " + ages.since(device.getSinceMillis()) + " ago: "
                                + device.getReason()
                                + (device.getUntilMillis() == 0
                                        ? ""
                                        : "; recovered, its probation is " + probation(device, ages))));
        node.getStatus()
                .getConditionsList()
                .forEach(condition -> table.row(
                        "Condition:",
                        condition.getName() + ", " + ages.since(condition.getSinceMillis()) + " ago: "
                                + domains.names().in(condition.getReason())));
        closures(table, node, ages, domains.names());
        health(table, node.getStatus().getHealth(), ages);
        if (node.getStatus().hasAttestation()) {
            attestation(table, node.getStatus().getAttestation(), ages);
        }
        waits.forEach(wait -> table.row("Still here:", DrainSummary.owner(wait)));
        refused.ifPresent(agent -> table.row("Refused:", RefusedAgents.summary(agent)));
        table.pair("Fenced:", ages.since(node.getStatus().getFencedMillis()));
        table.row("Registered:", ages.since(node.getStatus().getRegisteredMillis()) + " ago");
        table.pair("Agent:", node.getStatus().getAgentVersion());
        return table.toString();
    }

    private static void others(Table table, NodeSpec spec) {
        spec.getCachesList()
                .forEach(cache -> table.row(
                        "Cache:",
                        "L" + cache.getLevel() + " " + cache.getType() + " " + Sizes.about(cache.getSizeBytes()) + ", "
                                + cache.getCount() + " of them"));
        spec.getNicsList()
                .forEach(nic -> table.row(
                        "Nic:",
                        nic.getName() + " " + NodeText.rate(nic.getBitsPerSecond())
                                + NodeText.capabilities(nic.getCapabilitiesList())));
        spec.getStorageList()
                .forEach(storage ->
                        table.row("Storage:", storage.getName() + " " + Sizes.about(storage.getCapacityBytes())));
        spec.getCountablesList()
                .forEach(consumable -> table.row("Consumable:", consumable.getName() + " " + consumable.getAmount()));
    }

    private static String probation(Quarantine device, Ages ages) {
        String end = ages.until(device.getUntilMillis());
        return device.getServed() || end.equals("over") ? "over" : "over " + end + ", or at an uncordon";
    }

    private static void health(Table table, NodeHealth health, Ages ages) {
        health.getFailuresList().forEach(failure -> table.row("Unhealthy:", HookFailures.describe(failure)));
        if (!health.getMaintenance().isEmpty()) {
            table.row(
                    "Repairs:",
                    "for maintenance " + health.getMaintenance() + ", began "
                            + ages.since(health.getRepairStartedMillis()) + " ago; in progress");
            return;
        }
        if (health.getRepairs() == 0 && health.getRepairId() == 0) {
            return;
        }
        boolean givenUp = health.getFailuresCount() > 0 && health.getRepairs() >= health.getRepairsMax();
        table.row(
                "Repairs:",
                health.getRepairs() + " of " + health.getRepairsMax() + ", the last began "
                        + ages.since(health.getRepairStartedMillis()) + " ago"
                        + (health.getRepairError().isEmpty() ? "" : " and failed: " + health.getRepairError())
                        + (health.getRepairId() != 0 ? "; in progress" : givenUp ? "; no attempt is left" : ""));
    }

    private static void attestation(Table table, AttestationVerdict verdict, Ages ages) {
        String end = ages.until(verdict.getExpiresMillis());
        String summary = switch (verdict.getState()) {
            case ATTESTATION_STATE_ATTESTED ->
                "ATTESTED " + ages.since(verdict.getSinceMillis()) + " ago as " + Tees.name(verdict.getTee())
                        + " by policy " + verdict.getPolicy() + "; "
                        + (end.equals("over") ? "expired" : "expires " + end);
            case ATTESTATION_STATE_SUSPENDED ->
                "SUSPENDED: " + verdict.getReason() + "; " + (end.equals("over") ? "expired" : "expires " + end);
            default -> "REFUSED " + ages.since(verdict.getSinceMillis()) + " ago: " + verdict.getReason();
        };
        table.row("Attestation:", summary)
                .pair("Measurement:", verdict.getMeasurement())
                .pair("TCB:", verdict.getTcb());
    }

    private static void closures(Table table, Node node, Ages ages, ShortNames names) {
        for (Closure closure : Closures.of(node.getStatus())) {
            String deadline = ages.until(closure.getDeadlineMillis());
            table.row(
                    closure.getDrain() ? "Draining:" : "Cordoned:",
                    "for " + ages.since(closure.getSinceMillis()) + ", " + names.in(ClosureText.origin(closure))
                            + (deadline.isEmpty() ? "" : "; deadline " + deadline)
                            + "; until " + names.in(ClosureText.end(closure, node)));
        }
    }
}
