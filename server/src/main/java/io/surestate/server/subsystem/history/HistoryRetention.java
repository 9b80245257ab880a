package io.surestate.server.subsystem.history;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.log.v1.CountHistory;
import io.surestate.log.v1.Envelope;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Proposals;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.subsystem.history.ExpiredHistory.Found;
import io.surestate.server.subsystem.losses.LossSummation;
import io.surestate.server.subsystem.sums.UsageSummation;
import io.surestate.statemachine.StateView;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes turns between adding history to the sums of usage, adding it to those of losses, and deleting what is beyond the cluster's limits, through the log. It has one reading or proposal at a time. */
public final class HistoryRetention implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryRetention.class);
    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    private final Views views;
    private final ClusterClock clock;
    private final Proposals proposals;
    private final LongSupplier nanos;
    private final Executor reader;
    private final LossSummation losses = new LossSummation();
    private boolean busy;
    private long pausedNanos;
    private String reached = "";
    private boolean more;
    private Turn turn = Turn.USAGE;
    private boolean sumsAreBehind;
    private boolean awaitsLosses;

    private enum Turn {
        USAGE,
        LOSSES,
        DELETION;

        Turn next() {
            return switch (this) {
                case USAGE -> LOSSES;
                case LOSSES -> DELETION;
                case DELETION -> USAGE;
            };
        }
    }

    /** @param reader runs what reads the store, which may wait for a disk */
    public HistoryRetention(ControllerContext context, Executor reader) {
        this.views = context.views();
        this.clock = context.clock();
        this.proposals = context.proposals();
        this.nanos = context.monotonicNanos();
        this.reader = reader;
    }

    @Override
    public void begin(long term) {
        busy = false;
        reached = "";
        more = true;
        turn = Turn.USAGE;
        awaitsLosses = false;
        sumsAreBehind = false;
        pausedNanos = nanos.getAsLong() - PAUSE_NANOS;
    }

    @Override
    public void poll() {
        StateView view = views.newest();
        ClusterMeta meta = view.state().meta();
        if (busy || nanos.getAsLong() - pausedNanos < PAUSE_NANOS) {
            return;
        }
        long now = clock.millis();
        String after = reached;
        boolean urgent = awaitsLosses;
        Turn present = turn;
        turn = present.next();
        if (meta.getHistoryUncountedBefore() > 0) {
            read(() -> count(view), this::propose);
        } else if (present == Turn.USAGE) {
            read(() -> UsageSummation.next(view, now), this::sum);
        } else if (present == Turn.LOSSES) {
            read(() -> losses.next(view, now, urgent), this::sumLosses);
        } else if (isLimited(meta)) {
            read(
                    () -> ExpiredDetails.next(view, now)
                            .map(command -> new Found(command, true, after))
                            .orElseGet(() -> ExpiredHistory.next(view, now, after)),
                    this::delete);
        } else {
            more = false;
            next();
        }
    }

    /** The losses and deletion have the next turns, without a pause. */
    private void sum(UsageSummation.Step step) {
        sumsAreBehind = step.more();
        more = true;
        step.command().ifPresentOrElse(command -> propose(Envelope.newBuilder().setPutUsageSums(command)), this::next);
    }

    private void sumLosses(LossSummation.Step step) {
        sumsAreBehind |= step.more();
        awaitsLosses &= step.more();
        step.command().ifPresentOrElse(command -> propose(Envelope.newBuilder().setPutLossSums(command)), this::next);
    }

    private static boolean isLimited(ClusterMeta meta) {
        HistoryLimits limits = meta.getHistoryLimits();
        return limits.getAgeMillis() > 0 || (limits.getBytes() > 0 && meta.getHistoryBytes() > limits.getBytes());
    }

    private static Envelope.Builder count(StateView view) {
        long before = view.state().meta().getHistoryUncountedBefore();
        return Envelope.newBuilder()
                .setCountHistory(CountHistory.newBuilder()
                        .setBefore(before)
                        .setBytes(view.history().records().bytesBefore(before)));
    }

    private <T> void read(Supplier<T> work, Consumer<T> next) {
        busy = true;
        long term = proposals.term();
        reader.execute(() -> {
            try {
                T found = work.get();
                proposals.onLoop(term, () -> next.accept(found));
            } catch (RuntimeException unreadable) {
                // The store is closed while a snapshot is installed, and when the server stops.
                LOG.warn("History retention could not read the store: {}", unreadable.getMessage());
                proposals.onLoop(term, this::pause);
            }
        });
    }

    private void delete(Found found) {
        reached = found.more() ? found.reached() : "";
        more = found.more();
        awaitsLosses = found.awaitsLosses();
        if (found.command().getRowsCount() == 0 && found.command().getTrimmed().isEmpty()) {
            next();
        } else {
            propose(Envelope.newBuilder().setDeleteHistory(found.command()));
        }
    }

    private void propose(Envelope.Builder command) {
        proposals.propose(command, (outcome, failure) -> {
            if (outcome == null || outcome.outcome().hasRejected()) {
                reached = "";
                pause();
            } else {
                next();
            }
        });
    }

    /** Goes on at once where there may be more. */
    private void next() {
        busy = false;
        if (!more && !sumsAreBehind) {
            pause();
        }
    }

    private void pause() {
        busy = false;
        pausedNanos = nanos.getAsLong();
    }

    @Override
    public void end() {
        busy = false;
    }
}
