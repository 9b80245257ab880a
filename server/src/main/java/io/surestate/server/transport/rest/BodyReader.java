package io.surestate.server.transport.rest;

import io.surestate.api.limits.FileLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.error.Refused;
import io.surestate.server.transport.grpc.ByteBudget;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;

/** Reads a request body, bounded in size and time, without holding a thread. */
final class BodyReader {
    static final long SECONDS_MAX = 10;

    private final Request request;
    private final ByteBudget.Lease lease;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final CompletableFuture<byte[]> body = new CompletableFuture<>();

    private BodyReader(Request request, ByteBudget.Lease lease) {
        this.request = request;
        this.lease = lease;
    }

    /** Fails with {@link Refused}, a {@code TimeoutException}, or the error of the connection. */
    static CompletableFuture<byte[]> read(Request request, ByteBudget.Lease lease) {
        if (request.getLength() > FileLimits.MANIFEST_BYTES_MAX) {
            return CompletableFuture.failedFuture(tooLarge());
        }
        BodyReader reader = new BodyReader(request, lease);
        Request.addCompletionListener(request, failure -> reader.release());
        reader.readAvailable();
        return reader.body.orTimeout(SECONDS_MAX, TimeUnit.SECONDS);
    }

    private void readAvailable() {
        while (!body.isDone()) {
            Content.Chunk chunk = request.read();
            if (chunk == null) {
                request.demand(this::readAvailable);
                return;
            }
            try {
                if (Content.Chunk.isFailure(chunk)) {
                    body.completeExceptionally(chunk.getFailure());
                } else {
                    append(chunk.getByteBuffer());
                    if (chunk.isLast()) {
                        body.complete(bytes.toByteArray());
                    }
                }
            } catch (Refused refused) {
                body.completeExceptionally(refused);
            } finally {
                chunk.release();
            }
        }
    }

    private synchronized void append(ByteBuffer data) {
        long size = (long) bytes.size() + data.remaining();
        if (size > FileLimits.MANIFEST_BYTES_MAX) {
            throw tooLarge();
        }
        if (!body.isDone()) {
            lease.resize(size);
            bytes.writeBytes(BufferUtil.toArray(data));
        }
    }

    private synchronized void release() {
        body.cancel(false);
        lease.resize(0);
    }

    private static Refused tooLarge() {
        return Refused.of(
                ErrorCode.ERROR_CODE_TOO_LARGE,
                "body: too large (expected: at most " + FileLimits.MANIFEST_BYTES_MAX + " bytes)");
    }
}
