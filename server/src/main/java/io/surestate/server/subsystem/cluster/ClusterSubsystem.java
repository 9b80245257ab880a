package io.surestate.server.subsystem.cluster;

import io.grpc.BindableService;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ConfigResource;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.ApplyLoop;
import io.surestate.server.replication.election.LeaderMonitor;
import io.surestate.server.replication.log.Membership;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.transport.rest.Route;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The cluster's status and members, and the calls between its servers. */
public record ClusterSubsystem(
        ServerContext server,
        Replica replica,
        MembershipChanges.Handover handover,
        IntFunction<Optional<Refused>> levelRefusal)
        implements Subsystem {
    /**
     * This server as a member of the cluster.
     *
     * @param join lets a waiting server join
     * @param onDivergenceReport gets the id of another server that has diverged
     */
    public record Replica(
            ApplyLoop applyLoop,
            ServerRegistry servers,
            Membership membership,
            LeaderMonitor leaderMonitor,
            Consumer<String> join,
            Consumer<String> onDivergenceReport) {}

    @Override
    public List<BindableService> services() {
        ReplicatedLog log = server.log();
        LeaderCalls leader = server.api().leader();
        MembershipChanges changes =
                new MembershipChanges(replica.servers(), replica.membership(), log, leader, handover);
        ControllerContext core = server.controllers();
        return List.of(
                new ClusterService(
                        server.mutations(),
                        replica.servers(),
                        changes,
                        server.api(),
                        log,
                        replica.applyLoop(),
                        core.clock(),
                        levelRefusal),
                new PeersService(
                        server.serverId(),
                        log,
                        core.readIndex(),
                        leader,
                        replica.leaderMonitor(),
                        replica.join(),
                        replica.onDivergenceReport()));
    }

    @Override
    public Optional<String> problem(ConfigResource resource) {
        return ClusterService.unknownRule(resource.getRules().getWeightsList());
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(
                new Route<>("GET /v1/status", ClusterGrpc.getGetStatusMethod(), "Get the cluster status"),
                new Route<>("GET /v1/servers", ClusterGrpc.getListServersMethod(), "List servers"));
    }
}
