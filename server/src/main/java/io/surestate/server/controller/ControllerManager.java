package io.surestate.server.controller;

import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.ReadIndexRounds;
import io.surestate.statemachine.decision.FeatureLevels;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches the controllers on when this server leads and has applied all that was committed before its term, and off in reverse order when it
 * no longer does. A feature level that is not served is raised first. All state belongs to the leader loop;
 * {@link #leadershipChanged} may come from any thread.
 */
public final class ControllerManager {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerManager.class);

    private static final long RAISE_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Executor loop;
    private final ReadIndexRounds readIndex;
    private final Views views;
    private final List<Timed> controllers = new ArrayList<>();
    private final LongSupplier monotonicNanos;
    private final Consumer<Throwable> onFault;
    private final Supplier<CompletableFuture<?>> raiseLevel;
    private final Deque<Timed> running = new ArrayDeque<>();
    private Leadership current = Leadership.UNKNOWN;
    /** The barrier is tried again from this time on, because it was not confirmed at a level that is served. */
    private OptionalLong retryNanos = OptionalLong.empty();

    private record Timed(Controller controller, AtomicLong nanos) {}

    /** Controllers begin in the given order. A controller that fails to begin is a fault: this server must not stay leader. */
    public ControllerManager(
            ControllerContext context, Supplier<CompletableFuture<?>> raiseLevel, List<Controller> controllers) {
        this.raiseLevel = raiseLevel;
        this.loop = context.loop();
        this.readIndex = context.readIndex();
        this.views = context.views();
        this.monotonicNanos = context.monotonicNanos();
        this.onFault = context.onFault();
        controllers.forEach(this::add);
    }

    /** Only before the server starts. */
    public void add(Controller controller) {
        controllers.add(new Timed(controller, new AtomicLong()));
    }

    /** The time that each controller has spent in {@link Controller#poll}, by its name; for any thread. */
    public Map<String, LongSupplier> busyNanos() {
        Map<String, LongSupplier> times = new LinkedHashMap<>();
        controllers.forEach(timed -> times.put(timed.controller().name(), timed.nanos()::get));
        return times;
    }

    public List<Planner> planners() {
        return controllers.stream()
                .flatMap(timed -> timed.controller().planner().stream())
                .toList();
    }

    public void leadershipChanged(Leadership leadership) {
        loop.execute(() -> change(leadership));
    }

    /** On the leader loop. */
    public void poll() {
        if (retryNanos.isPresent() && monotonicNanos.getAsLong() - retryNanos.getAsLong() >= 0) {
            retryNanos = OptionalLong.empty();
            awaitBarrier(current);
        }
        long last = monotonicNanos.getAsLong();
        for (Timed timed : running) {
            timed.controller().poll();
            long now = monotonicNanos.getAsLong();
            timed.nanos().addAndGet(now - last);
            last = now;
        }
    }

    private void change(Leadership next) {
        if (next.term() < current.term()) {
            return;
        }
        boolean sameLead = next.ready() && current.ready() && next.term() == current.term();
        if (!next.leading() && !next.leaderId().equals(current.leaderId())) {
            next.leaderId().ifPresent(id -> LOG.info("Following leader {}: term={}", id, next.term()));
        }
        current = next;
        if (sameLead) {
            return;
        }
        end();
        retryNanos = OptionalLong.empty();
        if (next.ready()) {
            awaitBarrier(next);
        }
    }

    /** A read-index round of the own term, then a view that holds it: nothing committed earlier can be missing. */
    private void awaitBarrier(Leadership mine) {
        readIndex
                .next()
                .thenCompose(views::atLeast)
                .whenComplete((view, failure) -> loop.execute(() -> {
                    if (!mine.equals(current)) {
                        return;
                    }
                    if (failure != null) {
                        retry(mine, 0);
                    } else if (isServed()) {
                        begin(mine.term());
                    } else {
                        raiseLevel
                                .get()
                                .whenComplete((done, failed) ->
                                        loop.execute(() -> retry(mine, isServed() ? 0 : RAISE_PAUSE_NANOS)));
                    }
                }));
    }

    private boolean isServed() {
        return FeatureLevels.isServed(views.newest().state().meta());
    }

    private void retry(Leadership mine, long pauseNanos) {
        if (mine.equals(current)) {
            retryNanos = OptionalLong.of(monotonicNanos.getAsLong() + pauseNanos);
        }
    }

    private void begin(long term) {
        LOG.info("Became leader: term={} revision={}", term, views.newest().revision());
        try {
            for (Timed timed : controllers) {
                running.push(timed);
                timed.controller().begin(term);
            }
        } catch (RuntimeException failed) {
            end();
            onFault.accept(failed);
        }
    }

    private void end() {
        if (!running.isEmpty()) {
            LOG.info("Leader stepped down: term={}", current.term());
        }
        while (!running.isEmpty()) {
            running.pop().controller().end();
        }
    }
}
