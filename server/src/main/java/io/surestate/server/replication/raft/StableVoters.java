package io.surestate.server.replication.raft;

import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * The voters of this server's newest configuration. For each chunk of a snapshot, Ratis drops its newest configurations and then sets
 * the leader's. In between it has an older one, or the initial one, which need not even name this server. So readers get the voters from
 * before a chunk until it is handled. Thread-safe.
 */
final class StableVoters implements ServerInterceptor {
    private static final String METHOD =
            RaftServerProtocolServiceGrpc.getInstallSnapshotMethod().getFullMethodName();

    private final Supplier<Optional<Collection<RaftPeer>>> ratis;
    private Optional<Collection<RaftPeer>> before = Optional.empty();
    private int chunks;

    /** @param ratis its present configuration; empty until the log is open */
    StableVoters(Supplier<Optional<Collection<RaftPeer>>> ratis) {
        this.ratis = ratis;
    }

    synchronized Optional<Collection<RaftPeer>> get() {
        return chunks > 0 ? before : ratis.get();
    }

    /** Returns what is read of the configuration, or nothing while a chunk is handled. */
    synchronized <T> Optional<T> unlessInstalling(Supplier<Optional<T>> read) {
        return chunks > 0 ? Optional.empty() : read.get();
    }

    private synchronized void count(int more) {
        before = get();
        chunks += more;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(Q message) {
                count(1);
                try {
                    super.onMessage(message);
                } finally {
                    count(-1);
                }
            }
        };
    }
}
