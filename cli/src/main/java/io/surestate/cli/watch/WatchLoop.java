package io.surestate.cli.watch;

import io.surestate.api.limits.ClientLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.WatchRequest;
import io.surestate.client.ResumingWatch;
import io.surestate.client.SurestateException;
import io.surestate.client.WatchBatch;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Delivers watch events until interrupted. Once connected, it retries through any outage and warns once per outage;
 * only a non-retryable error ends it. Not thread-safe.
 */
public final class WatchLoop {
    private static final Duration BACKOFF = Duration.ofMillis(ClientLimits.CALL_BACKOFF_MILLIS_MAX);

    private final CliContext context;
    private final Session session;
    private boolean served;
    private boolean warned;
    /** The last fully delivered revision; 0 = none. */
    private long revision;

    private long wallOffsetMillis;

    public WatchLoop(CliContext context, Session session) {
        this.context = context;
        this.session = session;
    }

    /** Delivers batches until the thread is interrupted. */
    public void each(WatchRequest request, Consumer<WatchBatch> consumer) {
        revision = request.getFromRevision();
        long waitedMillis = 0;
        try (ResumingWatch watch = session.watch(request)) {
            while (true) {
                try {
                    Optional<WatchBatch> batch = watch.next();
                    if (batch.isEmpty()) {
                        return;
                    }
                    wallOffsetMillis = watch.wallOffsetMillis();
                    served(batch.get(), consumer);
                } catch (SurestateException refused) {
                    waitedMillis += ClientLimits.WATCH_PATIENCE_MILLIS;
                    boolean keepTrying =
                            served || waitedMillis < session.timeout().toMillis();
                    if (!refused.detail().getRetryable() || !keepTrying) {
                        throw ended(refused);
                    }
                    warnOnce();
                }
            }
        }
    }

    /** See {@link ResumingWatch#wallOffsetMillis}. */
    public long wallOffsetMillis() {
        return wallOffsetMillis;
    }

    private void served(WatchBatch batch, Consumer<WatchBatch> consumer) {
        served = true;
        warned = false;
        consumer.accept(batch);
        if (batch.kind() == WatchBatch.Kind.CHANGES || batch.kind() == WatchBatch.Kind.LIST_ENDS) {
            revision = batch.revision();
        }
    }

    /** Retries until a server responds, so that a failed lookup does not drop an event already received. */
    public <R> R retry(Supplier<R> lookup) {
        while (true) {
            try {
                R answer = lookup.get();
                warned = false;
                return answer;
            } catch (SurestateException refused) {
                if (!refused.detail().getRetryable() || Thread.currentThread().isInterrupted()) {
                    throw refused;
                }
                warnOnce();
                context.pause().sleep(BACKOFF);
            }
        }
    }

    private void warnOnce() {
        if (!warned && served) {
            context.err().println("ssctl: no server responds; retrying, last revision " + revision);
        }
        warned = true;
    }

    private SurestateException ended(SurestateException why) {
        boolean gone =
                why.code() == ErrorCode.ERROR_CODE_COMPACTED || why.code() == ErrorCode.ERROR_CODE_HISTORY_CHANGED;
        if (served && !gone) {
            context.err()
                    .println("ssctl: watched up to revision " + revision + "; to resume: ssctl watch --from "
                            + revision);
        } else if (served) {
            context.err()
                    .println("ssctl: the changes after revision " + revision
                            + " are gone, for example because all servers restarted");
        }
        return why;
    }
}
