package io.surestate.bench.faults;

import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.Event.Harm;
import io.surestate.bench.faults.history.HistoryFile;
import io.surestate.bench.faults.inject.FaultKind;
import io.surestate.bench.faults.inject.FaultKinds;
import io.surestate.bench.faults.inject.Injection;
import io.surestate.bench.faults.inject.Scene;
import io.surestate.bench.faults.load.Workload;
import io.surestate.bench.faults.testbed.Sandbox;
import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.bench.faults.testbed.Uptime;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Injects faults one at a time, in rounds of all kinds, each into a cluster that is whole. Not thread-safe. */
public final class Campaign {
    /** Longer than the servers need to replace an unhealthy leader, so that a late interruption is seen. */
    private static final Duration IN_FORCE_MIN = Duration.ofSeconds(6);
    /** Longer than a lease with its margin, and than a keepalive with its timeout. */
    private static final Duration IN_FORCE_LONG = Duration.ofSeconds(28);

    private static final Duration IN_FORCE_MAX = Duration.ofSeconds(40);
    private static final int LONG_ONE_IN = 12;
    private static final Duration SERVED_BEFORE_HEALING = Duration.ofSeconds(3);
    private static final Duration SERVED_AFTER_HEALING = Duration.ofSeconds(1);
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final Duration RECOVERY_MAX = Duration.ofMinutes(3);

    private final CampaignOptions options;
    private final Consumer<Event> history;
    private final PrintWriter out;
    private final Testbed testbed;
    private final Workload workload;
    private final ClusterHealth health;
    private String leader = "";
    private int counted;

    private Campaign(CampaignOptions options, Consumer<Event> history, PrintWriter out) {
        this.options = options;
        this.history = history;
        this.out = out;
        testbed = new Testbed(options.cluster(), options.scratch(), options.simulatedNodes(), history);
        workload = new Workload(testbed, history);
        health = new ClusterHealth(testbed.layout(), Testbed.NODES.size() + options.simulatedNodes());
    }

    /** Runs inside a {@link Sandbox}, and prints a line for each fault. */
    public static void run(CampaignOptions options, PrintWriter out) throws IOException {
        Sandbox.endWithCaller();
        try (HistoryFile history = new HistoryFile(options.history())) {
            new Campaign(options, history, out).run();
        }
    }

    private void run() {
        long deadline = Uptime.millis() + options.timeLimit().toMillis();
        require(testbed.await(RECOVERY_MAX, this::isWhole), "the cluster did not start");
        workload.start(options.seed(), options.simulatedNodes());
        require(awaitRecovery(WARM_UP), "the clients and tasks did not start");
        injectAll(() -> counted < options.faults() && Uptime.millis() < deadline);
        workload.finish();
    }

    private void injectAll(BooleanSupplier more) {
        Random random = new Random(options.seed());
        int before;
        do {
            before = counted;
            List<FaultKind> round = new ArrayList<>(options.kinds());
            Collections.shuffle(round, random);
            round.add(0, FaultKinds.NONE);
            for (FaultKind kind : round) {
                if (!more.getAsBoolean() || !inject(kind, new Random(random.nextLong()))) {
                    return;
                }
            }
        } while (counted > before);
    }

    /** Returns whether the cluster recovered. */
    private boolean inject(FaultKind kind, Random random) {
        String target = kind.target().choose(leader, random);
        boolean isLong = random.nextInt(kind.harm() == Harm.LEASE ? 2 : LONG_ONE_IN) == 0;
        long injected = Uptime.millis();
        Injection injection;
        try {
            injection = kind.injector().apply(new Scene(testbed, workload.tasks(), target, leader, random));
        } catch (NoSuchElementException noTarget) {
            injection = Optional::empty;
        }
        keepInForce(injection, isLong ? IN_FORCE_LONG : IN_FORCE_MIN);
        long healed = Uptime.millis();
        String evidence = injection.heal().orElse("");
        boolean recovered = awaitRecovery(SERVED_AFTER_HEALING);
        Fault fault =
                new Fault(kind.name(), target, kind.harm(), injected, healed, Uptime.millis(), recovered, evidence);
        history.accept(fault);
        counted += fault.counts() ? 1 : 0;
        print(fault);
        // Or a gap that the next fault causes would begin within this one.
        testbed.await(RECOVERY_MAX, () -> !recovered || workload.servedAfter(fault.ended()));
        return recovered;
    }

    private void keepInForce(Injection injection, Duration least) {
        long earliest = Uptime.millis() + least.toMillis();
        testbed.await(
                IN_FORCE_MAX,
                () -> injection.hasTakenEffect()
                        && Uptime.millis() >= earliest
                        && workload.servedFor(SERVED_BEFORE_HEALING));
    }

    private boolean awaitRecovery(Duration served) {
        boolean whole = testbed.await(RECOVERY_MAX, () -> workload.longTasksRun() && isWhole());
        workload.spreadClients();
        long earliest = Uptime.millis() + served.toMillis();
        return whole
                && testbed.await(
                        RECOVERY_MAX, () -> Uptime.millis() >= earliest && workload.servedFor(served) && isWhole());
    }

    private boolean isWhole() {
        Optional<ClusterHealth.Whole> whole = health.check();
        whole.ifPresent(now -> {
            leader = now.leader();
            history.accept(now.digests());
        });
        return whole.isPresent();
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise + "; the logs are in " + options.cluster());
        }
    }

    private void print(Fault fault) {
        out.printf(
                Locale.ROOT,
                "%4d %-22s %-8s in force %4.1f s, %s after %4.1f s: %s%n",
                counted,
                fault.kind(),
                fault.target(),
                (fault.healed() - fault.injected()) / 1e3,
                fault.recovered() ? "recovered" : "NOT RECOVERED",
                (fault.ended() - fault.healed()) / 1e3,
                fault.evidence().isEmpty() ? "no effect seen, not counted" : fault.evidence());
        out.flush();
    }
}
