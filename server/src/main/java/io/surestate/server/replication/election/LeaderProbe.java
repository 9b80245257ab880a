package io.surestate.server.replication.election;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.surestate.api.v1.GetTermRequest;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.server.replication.peer.FutureReply;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Asks a leader to confirm its term with a majority, as it must for each read and lease renewal. That takes its client
 * port and its connections to the others. One thread polls.
 */
final class LeaderProbe {
    private static final int PROBES_PER_TIMEOUT = 6;

    private final GetTermRequest request;
    private final Duration timeout;
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong committed = new AtomicLong();
    /** When each unanswered probe was sent. */
    private final Queue<Long> unanswered = new ConcurrentLinkedQueue<>();

    private long dueNanos;

    LeaderProbe(String leaderId, Duration timeout, long nowNanos) {
        this.request = GetTermRequest.newBuilder()
                .setServerId(leaderId)
                .setConfirm(true)
                .build();
        this.timeout = timeout;
        this.dueNanos = nowNanos;
    }

    /** Probes overlap, so that a leader that is only slow keeps answering. */
    void poll(Channel leader, long nowNanos) {
        if (nowNanos - dueNanos >= 0) {
            dueNanos = nowNanos + timeout.toNanos() / PROBES_PER_TIMEOUT;
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
            unanswered.add(nowNanos);
            FutureReply.to(leader, PeersGrpc.getGetTermMethod(), options, request)
                    .whenComplete((reply, failure) -> {
                        unanswered.remove(nowNanos);
                        if (reply != null) {
                            committed.accumulateAndGet(reply.getCommitIndex(), Math::max);
                        }
                        if (failure == null
                                || isRefusal(Status.fromThrowable(failure).getCode())) {
                            answered.incrementAndGet();
                        }
                    });
        }
    }

    /** Another leader would refuse as well. */
    private static boolean isRefusal(Status.Code code) {
        return code != Status.Code.UNAVAILABLE && code != Status.Code.DEADLINE_EXCEEDED;
    }

    long answered() {
        return answered.get();
    }

    /** The highest commit index that the leader has reported. */
    long committed() {
        return committed.get();
    }

    /** Whether a probe has been unanswered for this long. */
    boolean isLate(Duration time, long nowNanos) {
        return unanswered.stream().anyMatch(sent -> nowNanos - sent >= time.toNanos());
    }
}
