package io.surestate.server.transport.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.CommandStreamLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.server.api.MalformedRequests;
import io.surestate.server.error.Refused;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.regex.Pattern;

/** One call's part of the budgets; closes the call when one is exhausted. Its messages are streams of bytes. Thread-safe. */
final class LimitedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    /** Only a read may lose its reply. */
    private static final Pattern READ = Pattern.compile("(Get|List|Watch).*");

    private static final int CHUNK_BYTES = 64 << 10;

    private final ByteBudget requests;
    private final ByteBudget replies;
    private final ByteBudget.Lease arriving;
    private final ByteBudget.Lease parsed;
    private final ByteBudget.Lease unread;
    private boolean ended;

    /** From here on the service may act, so the request can no longer be refused. */
    private boolean delivered;

    private volatile boolean refused;

    LimitedCall(ServerCall<Q, R> call, CallOwner owner, ByteBudget arrivals, ByteBudget requests, ByteBudget replies) {
        super(call);
        this.arriving = arrivals.lease(owner);
        this.parsed = requests.lease(owner);
        this.unread = replies.lease(owner);
        this.requests = requests;
        this.replies = replies;
    }

    boolean refused() {
        return refused;
    }

    /** More of the request has arrived. */
    synchronized void receiving(long bytes) {
        if (!delivered) {
            resize(arriving, arriving.bytes() + bytes);
        }
    }

    /** All of it has, and it is about to be parsed. Returns the stream to parse, unless the call is refused now. */
    InputStream received(InputStream arrived) {
        InputStream request = arrived;
        try {
            request = arrived.markSupported() ? arrived : decompress(arrived);
            if (isCommandStream() && request.available() > CommandStreamLimits.MESSAGE_BYTES_MAX) {
                refuse(Refused.of(
                        ErrorCode.ERROR_CODE_TOO_LARGE,
                        "commands: " + request.available() + " bytes in one message (expected: at most "
                                + CommandStreamLimits.MESSAGE_BYTES_MAX + "; send a large request as a unary call)"));
            }
            if (!refused
                    && requests.counts(request.available())
                    && getMethodDescriptor().getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema) {
                resizeRequest(
                        ParsedSize.of(request, schema.getMethodDescriptor().getInputType()));
            }
        } catch (IOException malformed) {
            refuse(MalformedRequests.refusal(getMethodDescriptor()));
        } catch (StatusRuntimeException overLimit) {
            refuse(Refused.of(
                    ErrorCode.ERROR_CODE_TOO_LARGE,
                    "request: too large when decompressed (expected: at most " + ApiLimits.MESSAGE_BYTES_MAX
                            + " bytes)"));
        }
        synchronized (this) {
            delivered = true;
            releaseArrived();
        }
        return request;
    }

    /** The service has taken the message. A stream of commands limits its unanswered ones itself, and goes on to the next. */
    synchronized void handled() {
        if (isCommandStream()) {
            delivered = false;
            releaseRequest();
        }
    }

    private boolean isCommandStream() {
        return !getMethodDescriptor().getType().clientSendsOneMessage();
    }

    /** The size of a compressed request shows only while it is read. gRPC throws beyond its limit for messages. */
    private InputStream decompress(InputStream compressed) throws IOException {
        ByteString whole = ByteString.EMPTY;
        byte[] chunk = compressed.readNBytes(CHUNK_BYTES);
        while (chunk.length > 0 && !refused) {
            receiving(chunk.length);
            whole = whole.concat(UnsafeByteOperations.unsafeWrap(chunk));
            chunk = compressed.readNBytes(CHUNK_BYTES);
        }
        return whole.newInput();
    }

    private synchronized void resizeRequest(long bytes) {
        long most = 2 * requests.bytesMax();
        if (bytes > most) {
            refuse(Refused.of(
                    ErrorCode.ERROR_CODE_TOO_LARGE,
                    "request: " + (bytes >> 20) + "Mi in memory (expected: at most " + (most >> 20)
                            + "Mi; fewer entries, or a larger SURESTATED_HEAP on all servers)"));
        } else {
            resize(parsed, bytes);
        }
    }

    @Override
    public void sendMessage(R message) {
        int bytes = size((InputStream) message);
        if (replies.counts(bytes)
                && READ.matcher(String.valueOf(getMethodDescriptor().getBareMethodName()))
                        .matches()) {
            sendCounted(message, bytes);
        } else {
            sendUncounted(message);
        }
    }

    private synchronized void sendUncounted(R message) {
        if (!refused) {
            super.sendMessage(message);
        }
    }

    private synchronized void sendCounted(R message, int bytes) {
        releaseSent();
        if (resize(unread, unread.bytes() + bytes)) {
            super.sendMessage(message);
        }
    }

    private static int size(InputStream message) {
        try {
            return message.available();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private boolean resize(ByteBudget.Lease lease, long to) {
        if (ended || refused) {
            return false;
        }
        try {
            lease.resize(to);
            return true;
        } catch (Refused exhausted) {
            refuse(exhausted);
            return false;
        }
    }

    private synchronized void refuse(Refused reason) {
        if (!refused) {
            refused = true;
            reason.close(delegate());
            releaseRequest();
        }
    }

    /** A call that has ended may have dropped its reply, which gRPC would log as an internal error. */
    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!refused && !ended) {
            super.close(status, trailers);
        }
    }

    synchronized void releaseSent() {
        if (unread.bytes() > 0 && (ended || isReady())) {
            unread.resize(0);
        }
    }

    private void releaseArrived() {
        arriving.resize(0);
    }

    private void releaseRequest() {
        releaseArrived();
        parsed.resize(0);
    }

    synchronized void end() {
        ended = true;
        releaseSent();
        releaseRequest();
    }
}
