package io.surestate.server.replication.raft;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServerRpc;
import org.jspecify.annotations.Nullable;

/**
 * Limits an election without a pre-vote, early or by leadership transfer, to one round. Thread-safe.
 *
 * <p>Ratis repeats a round that timed out, in a higher term and again without a pre-vote, so an isolated candidate would
 * depose the leader when it returns. A round whose requests all failed makes it a follower instead. So the requests of
 * such a round get a deadline that precedes the round's timeout.
 */
final class ForcedVoteDeadline implements InvocationHandler {
    private final GrpcServicesImpl transport;
    private final long electionTimeoutMillis;

    /** The last pre-vote that was granted. */
    private volatile PreVote granted = new PreVote(-1, 0);

    private record PreVote(long term, long nanos) {}

    private ForcedVoteDeadline(GrpcServicesImpl transport, long electionTimeoutMillis) {
        this.transport = transport;
        this.electionTimeoutMillis = electionTimeoutMillis;
    }

    /** A proxy, because Ratis' transport is a final class. */
    static GrpcServices around(GrpcServicesImpl transport, long electionTimeoutMillis) {
        return (GrpcServices) Proxy.newProxyInstance(
                GrpcServices.class.getClassLoader(),
                new Class<?>[] {GrpcServices.class},
                new ForcedVoteDeadline(transport, electionTimeoutMillis));
    }

    /** The transport inside what {@link #around} returned. */
    static GrpcServicesImpl unwrap(RaftServerRpc proxy) {
        return ((ForcedVoteDeadline) Proxy.getInvocationHandler(proxy)).transport;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (arguments != null && arguments[0] instanceof RequestVoteRequestProto request) {
            return requestVote(request);
        }
        try {
            return method.invoke(transport, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
    }

    private RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        if (!request.getPreVote() && !followsPreVote(request.getCandidateTerm())) {
            return withDeadline(request);
        }
        RequestVoteReplyProto reply = transport.requestVote(request);
        if (request.getPreVote() && reply.getServerReply().getSuccess()) {
            granted = new PreVote(request.getCandidateTerm(), System.nanoTime());
        }
        return reply;
    }

    private boolean followsPreVote(long term) {
        PreVote last = granted;
        return last.term() == term - 1
                && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last.nanos()) < 2 * electionTimeoutMillis;
    }

    private RequestVoteReplyProto withDeadline(RequestVoteRequestProto request) throws IOException {
        FutureTask<RequestVoteReplyProto> call = new FutureTask<>(() -> transport.requestVote(request));
        Thread thread = new Thread(call, "forced-vote");
        thread.setDaemon(true);
        thread.start();
        try {
            return call.get(electionTimeoutMillis * 3 / 4, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            throw new IOException("no vote for term " + request.getCandidateTerm(), failed);
        } catch (InterruptedException roundOver) {
            Thread.currentThread().interrupt();
            throw new IOException("election ended", roundOver);
        } finally {
            call.cancel(true);
        }
    }
}
