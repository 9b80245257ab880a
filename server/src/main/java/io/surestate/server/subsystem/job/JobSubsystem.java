package io.surestate.server.subsystem.job;

import io.grpc.BindableService;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.PoolScheduler;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.node.NodeSubsystem;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Submitting, inspecting and stopping jobs.
 *
 * @param subsystemAdmission lets the other subsystems complete or refuse a submitted job
 */
public record JobSubsystem(
        ServerContext server,
        SchedulingLoop scheduling,
        NodeSubsystem nodes,
        BiFunction<ClusterState, Job, Job> subsystemAdmission)
        implements Subsystem {
    @Override
    public List<BindableService> services() {
        return List.of(new JobsService(
                server.mutations(),
                scheduling,
                new Feasibility(PoolScheduler.probing()),
                nodes.outputs(),
                nodes.execs(),
                nodes.telemetry(),
                subsystemAdmission,
                server.api()));
    }

    @Override
    public List<Route<?, ?>> routes() {
        return JobRoutes.all();
    }
}
