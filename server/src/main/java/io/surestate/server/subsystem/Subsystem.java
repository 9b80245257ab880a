package io.surestate.server.subsystem;

import io.grpc.BindableService;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.server.controller.Controller;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;

/**
 * One capability of a server. {@code ServerAssembly} lists the subsystems, starts them in that order and closes them in
 * reverse. One that is not configured must start no thread.
 */
public interface Subsystem extends AutoCloseable {
    /** Its gRPC services. Each RPC needs a {@code Permission}. */
    default List<BindableService> services() {
        return List.of();
    }

    /** The HTTP routes to those services. */
    default List<Route<?, ?>> routes() {
        return List.of();
    }

    /** What it runs while this server leads, after the controllers of the core. */
    default List<Controller> controllers() {
        return List.of();
    }

    /** Why this server's configuration forbids an object that its kind has admitted. */
    default Optional<String> problem(ConfigResource resource) {
        return Optional.empty();
    }

    /** Why the cluster's state forbids such an object. A refusal is confirmed on a linearizable view, so this may be asked twice. */
    default Optional<String> conflict(StateView view, ConfigResource resource) {
        return Optional.empty();
    }

    /** Completes a job that is being submitted, or throws {@code Refused}. On the leader. */
    default Job admit(ClusterState state, Job job) {
        return job;
    }

    /** Registers its meters and starts its periodic work, before the ports open. */
    default void start() {}

    /** Called after the last request. The pools of {@code ServerThreads} have stopped by then. */
    @Override
    default void close() {}
}
