package io.surestate.operator.server;

import io.grpc.StatusRuntimeException;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.client.ClusterClient;
import io.surestate.client.Endpoint;
import io.surestate.operator.kube.Metadata;
import io.surestate.operator.server.Member.PodState;
import io.surestate.operator.server.Member.Volume;
import io.surestate.operator.spec.ClusterSpec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the servers say of themselves.
 *
 * @param servers by id; of a voter, what the leader has heard from it
 * @param status the leader's linearizable answer; empty if there is no quorum
 */
record Membership(Map<String, Server> servers, Set<String> voters, Optional<GetStatusResponse> status) {
    static final Membership UNKNOWN = new Membership(Map.of(), Set.of(), Optional.empty());

    private static final long ANSWER_SECONDS_MAX = 3;

    /** A follower of a busy leader is always a little behind. */
    private static final long LAG_REVISIONS_MAX = 1_000;

    static Membership read(ClusterClient client, Workload workload) {
        Map<String, Server> servers = new HashMap<>();
        for (int ordinal = 0; ordinal < ClusterSpec.SERVERS_MAX; ordinal++) {
            if (workload.pod(ordinal)
                    .filter(pod -> pod.getStatus().getPodIP() != null)
                    .isPresent()) {
                try {
                    Server self = stub(client, workload.names().clientAddress(ordinal))
                            .listServers(ListServersRequest.newBuilder()
                                    .setOnlySelf(true)
                                    .build())
                            .getServers(0);
                    servers.put(self.getId(), self);
                } catch (StatusRuntimeException unreachable) {
                    servers.remove(workload.names().server(ordinal));
                }
            }
        }
        return servers.values().stream()
                .filter(server -> server.getRole() == ServerRole.SERVER_ROLE_LEADER)
                .max(Comparator.comparingLong(Server::getTerm))
                .flatMap(leader -> askLeader(client, leader, servers))
                .orElseGet(() -> new Membership(servers, Set.of(), Optional.empty()));
    }

    /** The read comes last: it proves that the list was that of a leader with a quorum. */
    private static Optional<Membership> askLeader(ClusterClient client, Server leader, Map<String, Server> answers) {
        try {
            List<Server> voters = stub(client, leader.getClientAddress())
                    .listServers(ListServersRequest.getDefaultInstance())
                    .getServersList();
            GetStatusResponse status =
                    stub(client, leader.getClientAddress()).getStatus(GetStatusRequest.getDefaultInstance());
            if (status.getTerm() != leader.getTerm() || !status.getLeaderId().equals(leader.getId())) {
                return Optional.empty();
            }
            Map<String, Server> servers = new HashMap<>(answers);
            voters.forEach(voter -> servers.put(voter.getId(), voter));
            return Optional.of(new Membership(
                    servers, voters.stream().map(Server::getId).collect(Collectors.toSet()), Optional.of(status)));
        } catch (StatusRuntimeException noQuorum) {
            return Optional.empty();
        }
    }

    private static ClusterGrpc.ClusterBlockingStub stub(ClusterClient client, String address) {
        return ClusterGrpc.newBlockingStub(client.channel(Endpoint.parse(address)))
                .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    boolean quorum() {
        return status.isPresent();
    }

    /** Each ordinal's state; a pod is outdated unless its template has this digest. */
    List<Member> members(Workload workload, String template) {
        long leaderRevision = status.map(answer -> servers.get(answer.getLeaderId()))
                .map(Server::getAppliedRevision)
                .orElse(0L);
        return IntStream.range(0, ClusterSpec.SERVERS_MAX)
                .mapToObj(ordinal -> member(workload, ordinal, template, leaderRevision))
                .toList();
    }

    private Member member(Workload workload, int ordinal, String template, long leaderRevision) {
        String id = workload.names().server(ordinal);
        Optional<Server> server = Optional.ofNullable(servers.get(id));
        var pod = workload.pod(ordinal).filter(found -> !found.isMarkedForDeletion());
        return new Member(
                ordinal,
                pod.map(found -> Metadata.ready(found) ? PodState.READY : PodState.NOT_READY)
                        .orElse(PodState.ABSENT),
                pod.filter(found ->
                                !Metadata.annotation(found, Metadata.TEMPLATE).equals(template))
                        .isPresent(),
                workload.claim(ordinal)
                        .map(claim -> claim.isMarkedForDeletion()
                                        || Metadata.annotation(claim, Workload.REPLACE)
                                                .equals("true")
                                ? Volume.TO_REPLACE
                                : Volume.IN_USE)
                        .orElse(Volume.ABSENT),
                server.map(Server::getRole).orElse(ServerRole.SERVER_ROLE_UNREACHABLE),
                voters.contains(id),
                server.filter(found -> found.getAppliedRevision() >= leaderRevision - LAG_REVISIONS_MAX)
                        .isPresent());
    }
}
