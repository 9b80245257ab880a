package io.surestate.server.replication.election;

import io.grpc.CallOptions;
import io.surestate.api.v1.CheckLeaderRequest;
import io.surestate.api.v1.CheckLeaderResponse;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.server.replication.log.Elections;
import io.surestate.server.replication.log.Elections.LastEntry;
import io.surestate.server.replication.log.LeaderConfirmation;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.ReplicatedLog;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.peer.FutureReply;
import io.surestate.server.replication.peer.GrpcPeers;
import io.surestate.server.replication.peer.ServerChannels;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as a majority cannot reconnect to the leader, or finds it unhealthy. The followers
 * ask each other, because those that heard from the leader within the election timeout refuse Raft's own pre-vote. If
 * any step fails, the election timeout applies. One thread polls; the rest is thread-safe.
 */
public final class LeaderMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderMonitor.class);
    /** Followers notice the same closed socket a little apart. */
    private static final long NOTICE_MILLIS_MAX = 400;

    private static final long ANSWER_MILLIS_MAX = 800;
    private static final long ASK_EVERY_NANOS = 300_000_000;
    private static final int UNHEALTHY_AFTER_ELECTIONS = 3;
    /** A short election timeout is no reason to depose a leader that is only busy. */
    private static final Duration UNHEALTHY_AFTER_MIN = Duration.ofSeconds(3);

    /** For so many election timeouts, a leader that was found unhealthy gets no votes. */
    private static final int BARRED_ELECTIONS = 10;

    private final String self;
    private final ReplicatedLog log;
    private final Elections elections;
    private final ServerChannels channels;
    private final Duration electionTimeout;
    private final Duration unhealthyAfter;
    private volatile Optional<LeaderConnection> connection = Optional.empty();
    private volatile Optional<LeaderCheck> probed = Optional.empty();
    private long requestedNanos = System.nanoTime();

    public LeaderMonitor(
            String self, ReplicatedLog log, Elections elections, ServerChannels channels, Duration electionTimeout) {
        this.unhealthyAfter =
                Collections.max(List.of(UNHEALTHY_AFTER_MIN, electionTimeout.multipliedBy(UNHEALTHY_AFTER_ELECTIONS)));
        this.electionTimeout = electionTimeout;
        this.self = self;
        this.log = log;
        this.elections = elections;
        this.channels = channels;
    }

    /** Follows changes of the leader, and connects to the other voters before they are needed. Call several times a second. */
    public void poll() {
        Leadership now = log.leadership();
        Optional<String> leader = now.leaderId().filter(id -> !id.equals(self));
        long nowNanos = System.nanoTime();
        checkHealth(now.term(), leader, nowNanos);
        if (nowNanos - requestedNanos < ASK_EVERY_NANOS) {
            return;
        }
        requestedNanos = nowNanos;
        if (leader.isPresent()) {
            otherVoters().forEach(id -> channels.to(id).ifPresent(channel -> channel.getState(true)));
        }
        if (connection
                .filter(present -> present.term() == now.term() && !present.hasRecovered())
                .isEmpty()) {
            connection.ifPresent(LeaderConnection::stop);
            connection = leader.flatMap(id -> watch(now.term(), id));
        }
        // A follower that was paused during the first round answers a later one.
        connection
                .filter(LeaderConnection::isLost)
                .map(LeaderConnection::leaderId)
                .or(() -> leader.filter(id -> problem(now.term()).isPresent()))
                .ifPresent(id -> askOthers(now.term(), id));
    }

    private void checkHealth(long term, Optional<String> leader, long nowNanos) {
        if (leader.isEmpty() || probed.filter(present -> present.term() == term).isEmpty()) {
            probed.ifPresent(LeaderCheck::stop);
            probed = leader.flatMap(id -> log.voters().stream()
                            .filter(voter -> voter.id().equals(id))
                            .findFirst())
                    .map(voter -> new LeaderCheck(term, voter, unhealthyAfter, electionTimeout, nowNanos));
        }
        probed.ifPresent(present -> present.poll(channels.to(present.leaderId()), elections.progress(), nowNanos));
    }

    /** Call it once another follower is known to agree. */
    private void withholdVotes(long term) {
        probed.filter(present -> present.term() == term && present.problem().isPresent())
                .ifPresent(present ->
                        elections.withholdVotes(present.leaderId(), electionTimeout.multipliedBy(BARRED_ELECTIONS)));
    }

    private Optional<String> problem(long term) {
        return probed.filter(present -> present.term() == term).flatMap(LeaderCheck::problem);
    }

    /** Answers a follower's probe: completes with the commit index once a majority has confirmed this server's term. */
    public CompletableFuture<Long> confirm(long term) {
        return LeaderConfirmation.ask(term, otherVoters(), new GrpcPeers(channels, electionTimeout))
                .thenApply(confirmed -> elections.progress().committed());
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
        return hasFailed(request).thenApply(failed -> {
            if (failed) {
                withholdVotes(request.getTerm());
            }
            LastEntry last = elections.lastEntry();
            return CheckLeaderResponse.newBuilder()
                    .setDisconnected(failed)
                    .setLastTerm(last.term())
                    .setLastIndex(last.index())
                    .build();
        });
    }

    private CompletableFuture<Boolean> hasFailed(CheckLeaderRequest request) {
        long term = request.getTerm();
        if (!request.getServerId().equals(self)) {
            return CompletableFuture.completedFuture(false);
        }
        return connection
                .filter(present -> present.term() == term && problem(term).isEmpty())
                .map(present -> present.lost().completeOnTimeout(false, NOTICE_MILLIS_MAX, TimeUnit.MILLISECONDS))
                .orElseGet(() -> CompletableFuture.completedFuture(problem(term).isPresent()));
    }

    /** Completes with whether a majority has lost the leader. */
    private CompletableFuture<Boolean> askOthers(long term, String leader) {
        String reason = problem(term).isPresent()
                        && connection.filter(LeaderConnection::isLost).isEmpty()
                ? "agree on replacing unhealthy"
                : "cannot reconnect to";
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
            candidate.ifPresent(any -> withholdVotes(term));
            if (candidate.equals(Optional.of(self)) && log.currentTerm() == term && elections.start(leader)) {
                LOG.info("Election started early: {} {} leader {}", disconnected.keySet(), reason, leader);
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
