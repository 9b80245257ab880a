package io.surestate.server.election;

import io.grpc.CallOptions;
import io.surestate.api.v1.CheckLeaderRequest;
import io.surestate.api.v1.CheckLeaderResponse;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.server.api.FutureReply;
import io.surestate.server.api.ServerChannels;
import io.surestate.server.log.Elections;
import io.surestate.server.log.Elections.LastEntry;
import io.surestate.server.log.Leadership;
import io.surestate.server.log.ReplicatedLog;
import io.surestate.server.log.Voter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as a majority has lost its connections to the leader and cannot reconnect. The followers
 * ask each other, because those that heard from the leader within the election timeout refuse Raft's own pre-vote. If
 * any step fails, the election timeout applies. One thread polls; the rest is thread-safe.
 */
public final class LeaderMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderMonitor.class);
    /** Followers notice the same closed socket a little apart. */
    private static final long NOTICE_MILLIS_MAX = 400;

    private static final long ANSWER_MILLIS_MAX = 800;

    private final String self;
    private final ReplicatedLog log;
    private final Elections elections;
    private final ServerChannels channels;
    private volatile Optional<LeaderConnection> connection = Optional.empty();

    public LeaderMonitor(String self, ReplicatedLog log, Elections elections, ServerChannels channels) {
        this.self = self;
        this.log = log;
        this.elections = elections;
        this.channels = channels;
    }

    /** Follows changes of the leader, and connects to the other voters before they are needed. */
    public void poll() {
        Leadership now = log.leadership();
        Optional<String> leader = now.leaderId().filter(id -> !id.equals(self));
        if (leader.isPresent()) {
            otherVoters().forEach(id -> channels.to(id).ifPresent(channel -> channel.getState(true)));
        }
        if (connection
                .filter(present -> present.term() == now.term() && !present.hasRecovered())
                .isEmpty()) {
            connection.ifPresent(LeaderConnection::stop);
            connection = leader.flatMap(id -> watch(now.term(), id));
        } else {
            // A follower that was paused during the first round answers a later one.
            connection.filter(LeaderConnection::isLost).ifPresent(lost -> askOthers(lost.term(), lost.leaderId()));
        }
    }

    private Optional<LeaderConnection> watch(long term, String leader) {
        return channels.to(leader).map(channel -> {
            LeaderConnection watched = new LeaderConnection(term, leader, channel);
            watched.lost().thenAccept(lost -> {
                if (lost) {
                    askOthers(term, leader).thenAccept(majority -> {
                        if (!majority) {
                            LOG.info("Leader {} is unreachable; no majority confirms that yet", leader);
                        }
                    });
                }
            });
            watched.start();
            return watched;
        });
    }

    /** Answers another follower. */
    public CompletableFuture<CheckLeaderResponse> check(CheckLeaderRequest request) {
        return connection
                .filter(present -> present.term() == request.getTerm()
                        && request.getServerId().equals(self))
                .map(present -> present.lost().completeOnTimeout(false, NOTICE_MILLIS_MAX, TimeUnit.MILLISECONDS))
                .orElseGet(() -> CompletableFuture.completedFuture(false))
                .thenApply(lost -> {
                    LastEntry last = elections.lastEntry();
                    return CheckLeaderResponse.newBuilder()
                            .setDisconnected(lost)
                            .setLastTerm(last.term())
                            .setLastIndex(last.index())
                            .build();
                });
    }

    /** Completes with whether a majority has lost the leader. */
    private CompletableFuture<Boolean> askOthers(long term, String leader) {
        Map<String, LastEntry> disconnected = new ConcurrentHashMap<>();
        CompletableFuture<?>[] answers = otherVoters().stream()
                .filter(id -> !id.equals(leader))
                .map(id -> ask(id, term).thenAccept(answer -> {
                    if (answer.getDisconnected()) {
                        disconnected.put(id, new LastEntry(answer.getLastTerm(), answer.getLastIndex()));
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(answers).handle((done, someFailed) -> {
            disconnected.put(self, elections.lastEntry());
            Optional<String> candidate =
                    CandidateChoice.among(disconnected, log.voters().size());
            if (candidate.equals(Optional.of(self)) && log.currentTerm() == term && elections.start(leader)) {
                LOG.info("Election started early: {} cannot reconnect to leader {}", disconnected.keySet(), leader);
            }
            return candidate.isPresent();
        });
    }

    private CompletableFuture<CheckLeaderResponse> ask(String serverId, long term) {
        CheckLeaderRequest request = CheckLeaderRequest.newBuilder()
                .setServerId(serverId)
                .setTerm(term)
                .build();
        CallOptions soon = CallOptions.DEFAULT.withDeadlineAfter(ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS);
        return channels.to(serverId)
                .map(channel -> FutureReply.to(channel, PeersGrpc.getCheckLeaderMethod(), soon, request))
                .orElseGet(() -> CompletableFuture.completedFuture(CheckLeaderResponse.getDefaultInstance()));
    }

    private List<String> otherVoters() {
        return log.voters().stream()
                .map(Voter::id)
                .filter(id -> !id.equals(self))
                .toList();
    }
}
