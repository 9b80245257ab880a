package io.surestate.server.subsystem.node;

import io.grpc.BindableService;
import io.surestate.server.access.auth.JobTokenKeys;
import io.surestate.server.controller.Controller;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.discovery.ConnectedAgents;
import io.surestate.server.subsystem.node.relay.ExecRelay;
import io.surestate.server.subsystem.node.relay.OutputRelay;
import io.surestate.server.subsystem.node.session.AgentHub;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.server.transport.rest.Route;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The agents' streams, and cordoning, draining, repairing and fencing of nodes. */
public final class NodeSubsystem implements Subsystem {
    private final OutputRelay outputs;
    private final ExecRelay execs;
    private final TelemetryCache telemetry;
    private final List<BindableService> services;
    private final Controller remediation;

    public NodeSubsystem(
            ServerContext server,
            AgentHub agents,
            Function<String, Optional<String>> migrationReason,
            JobTokenKeys keys,
            ConnectedAgents connected) {
        outputs = new OutputRelay(agents, server.serverId());
        execs = new ExecRelay(agents, server.serverId());
        telemetry = agents.telemetry();
        remediation = new RemediationController(server.controllers());
        services = List.of(
                new NodesService(server.mutations(), agents, migrationReason, server.api()),
                new AgentsService(agents, outputs, execs, server.api().leader(), keys, connected));
    }

    public OutputRelay outputs() {
        return outputs;
    }

    public TelemetryCache telemetry() {
        return telemetry;
    }

    public ExecRelay execs() {
        return execs;
    }

    @Override
    public List<BindableService> services() {
        return services;
    }

    @Override
    public List<Route<?, ?>> routes() {
        return NodeRoutes.all();
    }

    @Override
    public List<Controller> controllers() {
        return List.of(remediation);
    }
}
