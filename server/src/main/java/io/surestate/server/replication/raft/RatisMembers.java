package io.surestate.server.replication.raft;

import io.surestate.server.replication.log.Membership;
import io.surestate.server.replication.log.ProposalFailedException;
import io.surestate.server.replication.log.Voter;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JavaUtils;

/** Reads and changes the Raft membership through Ratis. Thread-safe. */
final class RatisMembers implements Membership {
    private static final long HAND_OVER_MILLIS_MAX = 3_000;

    private final RaftServer server;
    private final RaftGroupId groupId;
    private final RaftSettings settings;
    private final StableVoters voters;
    private final RaftPeerId self;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();

    RatisMembers(RaftServer server, RaftGroupId groupId, RaftSettings settings, StableVoters voters) {
        this.voters = voters;
        this.server = server;
        this.groupId = groupId;
        this.settings = settings;
        this.self = RaftPeerId.valueOf(settings.self());
    }

    static RaftPeer toPeer(Voter voter) {
        return RaftPeer.newBuilder()
                .setId(voter.id())
                .setAddress(voter.peerAddress())
                .setClientAddress(voter.clientAddress())
                .build();
    }

    List<Voter> voters() {
        return peers().map(this::toVoter)
                .sorted(Comparator.comparing(Voter::id))
                .toList();
    }

    /** Whom a leader asks whether it still leads. One server joins or leaves at a time, so each majority of the newest voters meets each of those before. */
    List<String> others() {
        return peers().map(peer -> peer.getId().toString())
                .filter(id -> !id.equals(settings.self()))
                .toList();
    }

    private Stream<RaftPeer> peers() {
        return voters.get()
                .map(peers -> peers.size() == 1 ? peers.stream().map(this::atPresent) : peers.stream())
                .orElseGet(() -> settings.firstVoters().stream().map(RatisMembers::toPeer));
    }

    /** A single server may have changed its client port; the next membership change records it. */
    private RaftPeer atPresent(RaftPeer alone) {
        return configured(alone.getId().toString())
                .map(voter -> toPeer(new Voter(voter.id(), alone.getAddress(), voter.clientAddress())))
                .orElse(alone);
    }

    /** Logs of earlier versions know no client addresses: there the configuration says them. */
    private Voter toVoter(RaftPeer peer) {
        String id = peer.getId().toString();
        String client = Optional.ofNullable(peer.getClientAddress())
                .filter(address -> !address.isEmpty())
                .orElseGet(() -> configured(id).map(Voter::clientAddress).orElse(""));
        return new Voter(id, peer.getAddress(), client);
    }

    private Optional<Voter> configured(String id) {
        return settings.configured().stream()
                .filter(voter -> voter.id().equals(id))
                .findFirst();
    }

    Set<String> reachable() {
        Set<String> reachable = new HashSet<>(Set.of(settings.self()));
        try {
            RoleInfoProto role = server.getDivision(groupId).getInfo().getRoleInfoProto();
            if (role.getRole() == RaftPeerRole.LEADER) {
                role.getLeaderInfo().getFollowerInfoList().stream()
                        .filter(this::lately)
                        .forEach(follower -> reachable.add(id(follower)));
            } else if (role.hasFollowerInfo()) {
                FollowerInfoProto info = role.getFollowerInfo();
                Stream.of(info.getLeaderInfo()).filter(this::lately).forEach(leader -> reachable.add(id(leader)));
            }
        } catch (IOException notThereYet) {
            return reachable;
        }
        return reachable;
    }

    private boolean lately(ServerRpcProto heard) {
        return heard.getLastRpcElapsedTimeMs()
                < 2 * settings.electionTimeoutMin().toMillis();
    }

    private static String id(ServerRpcProto heard) {
        return heard.getId().getId().toStringUtf8();
    }

    @Override
    public CompletableFuture<Void> add(Voter joining) {
        List<RaftPeer> now = peers().toList();
        return change(
                now, Stream.concat(now.stream(), Stream.of(toPeer(joining))).toList());
    }

    @Override
    public CompletableFuture<Void> remove(String serverId) {
        List<RaftPeer> now = peers().toList();
        return change(
                now,
                now.stream()
                        .filter(peer -> !peer.getId().toString().equals(serverId))
                        .toList());
    }

    @Override
    public boolean isCommitted() {
        return division()
                .filter(division -> {
                    RaftConfiguration newest = division.getRaftConf();
                    return newest.getPreviousPeers().isEmpty()
                            && newest.getLogEntryIndex()
                                    <= division.getRaftLog().getLastCommittedIndex();
                })
                .isPresent();
    }

    private Optional<RaftServer.Division> division() {
        try {
            return Optional.of(server.getDivision(groupId));
        } catch (IOException notThereYet) {
            return Optional.empty();
        }
    }

    /** A leader appends the final configuration only after the joint one is committed, so only that has such servers. */
    @Override
    public List<Voter> leaving() {
        return voters.unlessInstalling(() -> division().map(RaftServer.Division::getRaftConf)).stream()
                .flatMap(newest -> newest.getPreviousPeers().stream()
                        .filter(peer -> !newest.getCurrentPeers().contains(peer)))
                .map(this::toVoter)
                .toList();
    }

    private CompletableFuture<Void> change(List<RaftPeer> from, List<RaftPeer> to) {
        SetConfigurationRequest request = new SetConfigurationRequest(
                clientId,
                self,
                groupId,
                callIds.incrementAndGet(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(from)
                        .setServersInNewConf(to)
                        .build());
        return answered(() -> server.setConfigurationAsync(request));
    }

    @Override
    public CompletableFuture<String> transferLeadership() {
        Optional<String> next = mostRecent(confirmed(), reachable());
        return next.map(id -> answered(() -> transferLeadership(id)).thenApply(done -> id))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(ProposalFailedException.rejected("no other server answers")));
    }

    private CompletableFuture<RaftClientReply> transferLeadership(String next) throws IOException {
        return server.transferLeadershipAsync(new TransferLeadershipRequest(
                clientId, self, groupId, callIds.incrementAndGet(), RaftPeerId.valueOf(next), HAND_OVER_MILLIS_MAX));
    }

    /** The commit index of each other voter. */
    private Map<String, Long> confirmed() {
        try {
            return server.getDivision(groupId).getCommitInfos().stream()
                    .filter(info -> !info.getServer().getId().equals(self.toByteString()))
                    .collect(Collectors.toMap(
                            info -> info.getServer().getId().toStringUtf8(), CommitInfoProto::getCommitIndex));
        } catch (IOException notThereYet) {
            return Map.of();
        }
    }

    /** The reachable voter with the highest commit index; ties by id. */
    static Optional<String> mostRecent(Map<String, Long> confirmed, Set<String> answering) {
        return confirmed.entrySet().stream()
                .filter(server -> answering.contains(server.getKey()))
                .max(Map.Entry.<String, Long>comparingByValue()
                        .thenComparing(Map.Entry.<String, Long>comparingByKey().reversed()))
                .map(Map.Entry::getKey);
    }

    private interface Call {
        CompletableFuture<RaftClientReply> send() throws IOException;
    }

    private static CompletableFuture<Void> answered(Call call) {
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = call.send();
        } catch (IOException refused) {
            reply = CompletableFuture.failedFuture(refused);
        }
        return reply.handle((answer, failure) -> {
            Throwable refused = failure == null ? answer.getException() : JavaUtils.unwrapCompletionException(failure);
            if (refused != null) {
                throw ProposalFailedException.rejected(reason(refused));
            }
            return null;
        });
    }

    private static String reason(Throwable refused) {
        if (refused instanceof ReconfigurationTimeoutException) {
            return "no answer for " + RaftSettings.JOINING_SILENCE_MAX
                    + " (expected: a peer address that all servers reach)";
        }
        if (refused instanceof ReconfigurationInProgressException) {
            return "another membership change is in progress (expected: one at a time)";
        }
        return String.valueOf(refused.getMessage());
    }
}
