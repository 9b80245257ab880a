package io.surestate.server.subsystem.cluster;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.ListServersResponse;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.api.v1.WelcomeRequest;
import io.surestate.api.v1.WelcomeResponse;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.Membership;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.peer.FutureReply;
import io.surestate.server.replication.peer.ServerChannels;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Queries the status of all servers. Thread-safe. */
public final class ServerRegistry {
    private static final long ANSWER_MILLIS_MAX = 1_000;
    /** Who lists the servers asks each of them first. */
    private static final long LIST_MILLIS_MAX = 3 * ANSWER_MILLIS_MAX;

    private final Identity self;
    private final ReplicatedLog log;
    private final Membership membership;
    private final Views views;
    private final ServerChannels channels;
    private final Part part;

    /** This server; {@code exposed} if it listens beyond loopback without authentication. */
    public record Identity(String clusterId, Voter addresses, String version, boolean exposed) {}

    /** This server's membership as recorded in its data directory. */
    public interface Part {
        /** Whether its log runs; it waits to join otherwise. */
        boolean begun();

        /** Whether it votes, or did once. */
        boolean wasVoter();
    }

    public ServerRegistry(
            Identity self, ReplicatedLog log, Membership membership, Views views, ServerChannels channels, Part part) {
        this.self = self;
        this.log = log;
        this.membership = membership;
        this.views = views;
        this.channels = channels;
        this.part = part;
    }

    String selfId() {
        return self.addresses().id();
    }

    String clusterId() {
        return self.clusterId();
    }

    boolean exposed() {
        return self.exposed();
    }

    String version() {
        return self.version();
    }

    /** Servers that join read the whole log and keep to the first address that it tells of this one. */
    void requireKnownPeerAddress() {
        Voter mine = self.addresses();
        log.voters().stream()
                .filter(voter ->
                        voter.id().equals(mine.id()) && !voter.peerAddress().equals(mine.peerAddress()))
                .findFirst()
                .ifPresent(known -> {
                    throw Refused.of(
                            ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                            "server: " + mine.id() + " is peer " + mine.peerAddress() + " (expected: "
                                    + known.peerAddress() + " again, as in its first start, before others join)");
                });
    }

    ListServersResponse onlySelf() {
        return answer(List.of(myself()));
    }

    /**
     * Lists this server first, and those that do not answer as UNREACHABLE. A server is listed until its removal is committed, because
     * it exits once a leader omits it.
     */
    public CompletableFuture<ListServersResponse> all() {
        List<CompletableFuture<Server>> others = Stream.concat(log.voters().stream(), membership.leaving().stream())
                .distinct()
                .filter(voter -> !voter.id().equals(self.addresses().id()))
                .map(this::check)
                .toList();
        return CompletableFuture.allOf(others.toArray(CompletableFuture[]::new))
                .thenApply(all -> answer(
                        Stream.concat(Stream.of(myself()), others.stream().map(CompletableFuture::join))
                                .toList()));
    }

    private ListServersResponse answer(List<Server> servers) {
        return ListServersResponse.newBuilder()
                .addAllServers(servers)
                .setClusterId(self.clusterId())
                .setFeatureLevel(views.newest().state().meta().getFeatureLevel())
                .build();
    }

    private Server myself() {
        Leadership leadership = log.leadership();
        return described(self.addresses())
                .setRole(role(leadership))
                .setTerm(leadership.term())
                .setAppliedRevision(views.newest().revision())
                .setVersion(self.version())
                .setNewestFeatureLevel(FeatureLevels.NEWEST)
                .build();
    }

    private ServerRole role(Leadership leadership) {
        if (!part.begun()) {
            return ServerRole.SERVER_ROLE_WAITING;
        }
        if (!part.wasVoter()) {
            return ServerRole.SERVER_ROLE_JOINING;
        }
        if (!votes()) {
            return ServerRole.SERVER_ROLE_REMOVED;
        }
        if (leadership.leading()) {
            return ServerRole.SERVER_ROLE_LEADER;
        }
        return leadership.leaderId().isPresent() ? ServerRole.SERVER_ROLE_FOLLOWER : ServerRole.SERVER_ROLE_CANDIDATE;
    }

    /** Whether this server votes, as far as its log tells. */
    boolean votes() {
        return log.voters().stream().anyMatch(voter -> voter.id().equals(selfId()));
    }

    /** Whether the log and the data directory disagree on this server's membership. */
    boolean membershipDiffers() {
        return part.begun() && votes() != part.wasVoter();
    }

    /** Whether a leader, asked now, counts this server among the voters; empty if none answers. */
    CompletableFuture<Optional<Boolean>> countedByLeader() {
        if (log.leadership().leading()) {
            return CompletableFuture.completedFuture(Optional.of(true));
        }
        List<CompletableFuture<Optional<Boolean>>> said = log.voters().stream()
                .filter(voter -> !voter.id().equals(selfId()))
                .map(voter -> call(
                                voter.clientAddress(),
                                ClusterGrpc.getListServersMethod(),
                                ListServersRequest.getDefaultInstance(),
                                LIST_MILLIS_MAX)
                        .thenApply(this::countedIfLeader)
                        .exceptionally(unreachable -> Optional.empty()))
                .toList();
        return CompletableFuture.allOf(said.toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        said.stream().flatMap(answer -> answer.join().stream()).findFirst());
    }

    private Optional<Boolean> countedIfLeader(ListServersResponse answer) {
        return answer.getServers(0).getRole() == ServerRole.SERVER_ROLE_LEADER
                ? Optional.of(answer.getServersList().stream()
                        .anyMatch(server -> server.getId().equals(selfId())))
                : Optional.empty();
    }

    private CompletableFuture<Server> check(Voter voter) {
        return ask(voter.clientAddress())
                .thenApply(answer -> answer.getServers(0))
                .exceptionally(unreachable -> described(voter)
                        .setRole(ServerRole.SERVER_ROLE_UNREACHABLE)
                        .build());
    }

    private static Server.Builder described(Voter voter) {
        return Server.newBuilder()
                .setId(voter.id())
                .setPeerAddress(voter.peerAddress())
                .setClientAddress(voter.clientAddress());
    }

    /** What the server at an address says of itself alone; fails where none answers in time. */
    CompletableFuture<ListServersResponse> ask(String clientAddress) {
        return call(
                clientAddress,
                ClusterGrpc.getListServersMethod(),
                ListServersRequest.newBuilder().setOnlySelf(true).build(),
                ANSWER_MILLIS_MAX);
    }

    /** Lets a server that waits to join take part in the log. */
    CompletableFuture<WelcomeResponse> welcome(String clientAddress) {
        return call(
                clientAddress,
                PeersGrpc.getWelcomeMethod(),
                WelcomeRequest.newBuilder()
                        .setHistoryId(views.newest().state().meta().getHistoryId())
                        .build(),
                ANSWER_MILLIS_MAX);
    }

    private <Q, R> CompletableFuture<R> call(
            String clientAddress, MethodDescriptor<Q, R> method, Q request, long millisMax) {
        CallOptions soon = CallOptions.DEFAULT.withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS);
        return FutureReply.to(channels.toAddress(clientAddress), method, soon, request);
    }
}
