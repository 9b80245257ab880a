package io.surestate.agent.hooks;

import io.surestate.agent.host.Futures;
import io.surestate.api.v1.HookFailure;
import io.surestate.api.v1.HookKind;
import io.surestate.daemon.Hook;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each health check at its interval, and keeps its last result. Agent thread only. */
public final class HealthChecks {
    private static final Logger LOG = LoggerFactory.getLogger(HealthChecks.class);

    private final HookHost host;
    private final List<State> states;

    /**
     * One configured check.
     *
     * @param drain whether its failure moves running jobs away
     */
    public record Check(String name, Hook hook, Duration interval, boolean drain) {}

    private static final class State {
        private final Check check;
        private Optional<CompletableFuture<Hook.Result>> running = Optional.empty();
        private Optional<HookFailure> failure = Optional.empty();
        private boolean ran;
        private long dueMillis = Long.MIN_VALUE;

        State(Check check) {
            this.check = check;
        }
    }

    public HealthChecks(HookHost host, List<Check> checks) {
        this.host = host;
        this.states = checks.stream()
                .sorted(Comparator.comparing(Check::name))
                .map(State::new)
                .toList();
    }

    /** @param paused whether no further run may begin */
    void poll(long nowMillis, boolean paused) {
        for (State state : states) {
            state.running.filter(CompletableFuture::isDone).ifPresent(done -> {
                state.running = Optional.empty();
                state.dueMillis = nowMillis + state.check.interval().toMillis();
                record(state, Futures.resultNow(done));
            });
            if (!paused && state.running.isEmpty() && nowMillis >= state.dueMillis) {
                state.running = Optional.of(host.submit(() -> run(state.check, nowMillis)));
            }
        }
    }

    private Hook.Result run(Check check, long nowMillis) {
        return check.hook()
                .run(host.call(
                        "check",
                        host.bootId() + "-" + check.name() + "-" + nowMillis,
                        host.directory("checks", check.name()),
                        Map.of("check", check.name()),
                        Map.of("SURESTATE_CHECK", check.name())));
    }

    private static void record(State state, Hook.Result result) {
        boolean failedBefore = state.failure.isPresent();
        if (!result.passed() && !failedBefore) {
            LOG.warn("Health check {} failed: {}", state.check.name(), result.failure());
        } else if (result.passed() && failedBefore) {
            LOG.info("Health check {} passed again", state.check.name());
        }
        state.ran = true;
        state.failure = result.passed()
                ? Optional.empty()
                : Optional.of(HookFailure.newBuilder()
                        .setHook(HookKind.HOOK_KIND_CHECK)
                        .setName(state.check.name())
                        .setReason(result.failure())
                        .setConfirmed(failedBefore)
                        .setDrain(state.check.drain())
                        .build());
    }

    boolean idle() {
        return states.stream().allMatch(state -> state.running.isEmpty());
    }

    /** Forgets all results and makes every check due. Only while {@link #idle}. */
    void reset() {
        for (State state : states) {
            state.ran = false;
            state.failure = Optional.empty();
            state.dueMillis = Long.MIN_VALUE;
        }
    }

    /** Whether every check has a result. */
    boolean complete() {
        return states.stream().allMatch(state -> state.ran);
    }

    /** By name. */
    List<HookFailure> failures() {
        return states.stream().flatMap(state -> state.failure.stream()).toList();
    }
}
