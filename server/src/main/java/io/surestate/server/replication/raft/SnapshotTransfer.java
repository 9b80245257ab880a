package io.surestate.server.replication.raft;

import java.io.IOException;
import java.util.Iterator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** One attempt to stream a snapshot to a follower, with a bounded window of unacknowledged chunks. Replies arrive on any thread. */
final class SnapshotTransfer implements StreamObserver<InstallSnapshotReplyProto> {
    static final int CHUNK_BYTES = 1 << 20;
    static final int WINDOW_CHUNKS = 4;

    private static final long POLL_MILLIS = 100;
    /** The last reply follows the receiver's fsync of everything. A receiver that is gone fails the stream's keepalive much sooner. */
    private static final long REPLY_TIMEOUT_MILLIS = 600_000;

    private final BlockingQueue<InstallSnapshotReplyProto> replies = new LinkedBlockingQueue<>();
    private final BooleanSupplier leading;
    private final Runnable onReply;
    private final Runnable onWait;
    private volatile @Nullable Throwable failure;

    /** @param onWait called several times a second while a reply is awaited */
    SnapshotTransfer(BooleanSupplier leading, Runnable onReply, Runnable onWait) {
        this.onWait = onWait;
        this.leading = leading;
        this.onReply = onReply;
    }

    /** Returns the reply to the last chunk, or the first reply that is not a success. */
    InstallSnapshotReplyProto send(
            Iterator<InstallSnapshotRequestProto> chunks, Consumer<InstallSnapshotRequestProto> stream)
            throws IOException, InterruptedException {
        int unacknowledged = 0;
        while (true) {
            for (; unacknowledged < WINDOW_CHUNKS && chunks.hasNext(); unacknowledged++) {
                stream.accept(chunks.next());
            }
            InstallSnapshotReplyProto reply = awaitReply();
            unacknowledged--;
            if (reply.getResult() != InstallSnapshotResult.SUCCESS || (unacknowledged == 0 && !chunks.hasNext())) {
                return reply;
            }
        }
    }

    private InstallSnapshotReplyProto awaitReply() throws IOException, InterruptedException {
        for (long waited = 0; waited < REPLY_TIMEOUT_MILLIS; waited += POLL_MILLIS) {
            if (!leading.getAsBoolean()) {
                throw new IOException("leader stepped down");
            }
            onWait.run();
            InstallSnapshotReplyProto reply = replies.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
            if (reply != null) {
                return reply;
            }
            Throwable cause = failure;
            if (cause != null) {
                throw new IOException(cause.getMessage(), cause);
            }
        }
        throw new IOException("no reply for " + REPLY_TIMEOUT_MILLIS + " ms");
    }

    @Override
    public void onNext(InstallSnapshotReplyProto reply) {
        onReply.run();
        replies.add(reply);
    }

    @Override
    public void onError(Throwable cause) {
        failure = cause;
    }

    @Override
    public void onCompleted() {
        failure = new IOException("stream closed by the follower");
    }
}
