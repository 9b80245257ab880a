package io.surestate.client;

import io.grpc.StatusRuntimeException;
import io.surestate.api.v1.ErrorDetail;
import java.time.Duration;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A blocking iterator over the responses of a streaming call. Read by one thread; any thread may {@link #close} it.
 *
 * <p>Every failure is a {@link SurestateException}.
 */
public final class AnswerStream<R> implements Iterator<R>, AutoCloseable {
    private final StreamOpener<?, R> opener;
    private final Retries retries;
    private volatile StreamOpener.Opened<R> opened;
    private volatile boolean closed;
    private boolean begun;

    AnswerStream(StreamOpener<?, R> opener, Retries retries) {
        this.opener = opener;
        this.retries = retries;
        this.opened = opener.open();
    }

    @Override
    public boolean hasNext() {
        while (true) {
            try {
                boolean next = opened.answers().hasNext();
                begun = true;
                return next;
            } catch (StatusRuntimeException e) {
                ErrorDetail detail = ErrorDetails.of(e, opened.endpoint());
                if (closed || begun || !detail.getRetryable() || !retries.again(opened.endpoint(), detail)) {
                    throw new SurestateException(detail, "", e);
                }
                opened = opener.open();
                if (closed) {
                    opened.cancellation().cancel(null);
                }
            }
        }
    }

    /** As {@link #hasNext()}, but closes the stream if it stays silent for so long. */
    public boolean hasNext(Duration silenceMax) throws TimeoutException {
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        inTime.completeOnTimeout(false, silenceMax.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(answered -> {
                    if (!answered) {
                        close();
                    }
                });
        try {
            boolean more = hasNext();
            if (inTime.complete(true)) {
                return more;
            }
        } catch (SurestateException failed) {
            if (inTime.complete(true)) {
                throw failed;
            }
        }
        throw new TimeoutException("no answer within " + silenceMax.toSeconds() + " s");
    }

    @Override
    public R next() {
        if (!hasNext()) {
            throw new NoSuchElementException("answers: none left (expected: hasNext asked before)");
        }
        return opened.answers().next();
    }

    /** Ends the stream; a reader that waits gets a failure. */
    @Override
    public void close() {
        closed = true;
        opened.cancellation().cancel(null);
    }
}
