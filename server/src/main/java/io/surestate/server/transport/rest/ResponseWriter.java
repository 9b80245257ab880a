package io.surestate.server.transport.rest;

import io.surestate.api.v1.ProblemDetails;
import io.surestate.server.transport.grpc.ByteBudget;
import io.surestate.server.transport.http.JsonReplies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/** Writes one response, a chunk at a time, and notices when the client is gone. Runs on the exchange's serial executor. */
final class ResponseWriter {
    private final Response response;
    private final Callback callback;
    private final Supplier<ByteBudget.Lease> leases;
    private final Executor serial;

    /** Completes when everything so far is written. */
    private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

    private boolean started;
    private boolean ended;

    ResponseWriter(Response response, Callback callback, Supplier<ByteBudget.Lease> leases, Executor serial) {
        this.response = response;
        this.callback = callback;
        this.leases = leases;
        this.serial = serial;
    }

    /** Whether the status can no longer change. */
    boolean started() {
        return started;
    }

    boolean ended() {
        return ended;
    }

    /** Queues a chunk; throws {@link Refused} if too much is unread over all clients. */
    CompletableFuture<Void> write(ByteBuffer chunk, boolean last) {
        ByteBudget.Lease lease = leases.get();
        lease.resize(chunk.remaining());
        started = true;
        written = written.thenCompose(before -> Callback.Completable.with(done -> response.write(last, chunk, done)));
        written.whenComplete((done, failure) -> lease.resize(0));
        if (last) {
            ended = true;
            callback.completeWith(written);
        } else {
            written.whenComplete((done, failure) -> {
                if (failure != null) {
                    serial.execute(this::abort);
                }
            });
        }
        return written;
    }

    void problem(ProblemDetails problem) {
        ended = true;
        JsonReplies.send(problem, response, callback);
    }

    /** Breaks the connection after what is queued, so that the client does not take the body for complete. */
    void abort() {
        if (!ended) {
            ended = true;
            written.whenComplete((done, failure) -> callback.failed(new EofException("response aborted")));
        }
    }

    /** Jetty does not read while it responds, so a quiet stream would never see its client hang up. */
    void abortIfDisconnected() {
        EndPoint connection =
                response.getRequest().getConnectionMetaData().getConnection().getEndPoint();
        try {
            if (written.isDone() && connection.fill(BufferUtil.allocate(1)) != 0) {
                abort();
            }
        } catch (IOException reset) {
            abort();
        }
    }
}
