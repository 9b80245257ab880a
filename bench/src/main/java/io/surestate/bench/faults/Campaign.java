package io.surestate.bench.faults;

import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.Event.Harm;
import io.surestate.bench.faults.history.HistoryFile;
import io.surestate.bench.faults.inject.FaultKind;
import io.surestate.bench.faults.inject.FaultKinds;
import io.surestate.bench.faults.inject.Injection;
import io.surestate.bench.faults.inject.PlannedFault;
import io.surestate.bench.faults.inject.Scene;
import io.surestate.bench.faults.load.Workload;
import io.surestate.bench.faults.testbed.Sandbox;
import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.bench.faults.testbed.Uptime;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Injects faults in rounds, each into a cluster that is whole. A round has one fault, or some that overlap. Not thread-safe. */
public final class Campaign {
    /** Longer than the servers need to replace an unhealthy leader, so that a late interruption is seen. */
    private static final Duration IN_FORCE_MIN = Duration.ofSeconds(6);
    /** Longer than a lease with its margin, and than a keepalive with its timeout. */
    private static final Duration IN_FORCE_LONG = Duration.ofSeconds(28);

    private static final Duration IN_FORCE_MAX = Duration.ofSeconds(40);
    private static final int LONG_ONE_IN = 12;
    /** It is the resolution of the measured outages. */
    private static final long WRITE_PAUSE_MILLIS = 150;
    /** Overlapping faults restart several processes at once, which need the processors. */
    private static final long OVERLAP_WRITE_PAUSE_MILLIS = 400;

    private static final int STAGGER_MILLIS_MAX = 2_000;
    private static final int EXTRA_MILLIS_MAX = 6_000;
    private static final int ROUNDS_WITHOUT_EFFECT_MAX = 10;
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
        testbed = new Testbed(
                options.cluster(), options.scratch(), options.simulatedNodes(), options.distribution(), history);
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
        workload.start(
                options.seed(),
                options.simulatedNodes(),
                options.overlap() ? OVERLAP_WRITE_PAUSE_MILLIS : WRITE_PAUSE_MILLIS);
        require(awaitRecovery(WARM_UP), "the clients and tasks did not start");
        BooleanSupplier more = () -> counted < options.faults() && Uptime.millis() < deadline;
        Random random = new Random(options.seed());
        // Some kinds take effect only by chance, such as a port that is blocked in one direction.
        int withoutEffect = 0;
        boolean recovered = true;
        while (recovered && more.getAsBoolean() && withoutEffect < ROUNDS_WITHOUT_EFFECT_MAX) {
            int before = counted;
            recovered = options.overlap() ? injectOverlapping(random) : injectEachKind(random, more);
            withoutEffect = counted > before ? 0 : withoutEffect + 1;
        }
        workload.finish();
        require(
                withoutEffect < ROUNDS_WITHOUT_EFFECT_MAX,
                "no fault took effect in " + withoutEffect + (options.overlap() ? " rounds" : " cycles of all kinds"));
    }

    /** Returns whether the cluster recovered. */
    private boolean injectEachKind(Random random, BooleanSupplier more) {
        List<FaultKind> cycle = new ArrayList<>(options.kinds());
        Collections.shuffle(cycle, random);
        cycle.add(0, FaultKinds.NONE);
        for (FaultKind kind : cycle) {
            Random own = new Random(random.nextLong());
            if (more.getAsBoolean() && !run(List.of(PlannedFault.of(kind, leader, own)), own)) {
                return false;
            }
        }
        return true;
    }

    private boolean injectOverlapping(Random random) {
        Random own = new Random(random.nextLong());
        return run(PlannedFault.overlapping(own.nextInt(3) == 0 ? 2 : 3, options.kinds(), leader, own), own);
    }

    /** Returns whether the cluster recovered. */
    private boolean run(List<PlannedFault> round, Random random) {
        boolean harmsLease = round.stream().anyMatch(planned -> planned.kind().harm() == Harm.LEASE);
        Duration least = random.nextInt(harmsLease ? 2 : LONG_ONE_IN) == 0 ? IN_FORCE_LONG : IN_FORCE_MIN;
        long injected = Uptime.millis();
        Map<PlannedFault, Injection> inForce = new LinkedHashMap<>();
        for (PlannedFault planned : round) {
            if (!inForce.isEmpty()) {
                keepFor(inForce.values(), Duration.ofMillis(random.nextInt(STAGGER_MILLIS_MAX)));
            }
            inForce.put(planned, inject(planned, random));
        }
        if (options.overlap()) {
            // Together they may take the quorum away, so nothing is waited for.
            keepFor(inForce.values(), least.plusMillis(random.nextInt(EXTRA_MILLIS_MAX)));
        } else {
            inForce.values().forEach(injection -> keepUntilServed(injection, least));
        }
        long healed = Uptime.millis();
        Map<PlannedFault, String> evidence = new HashMap<>();
        inForce.entrySet().stream()
                .sorted(Comparator.comparing(fault -> fault.getKey().needsQuorum()))
                .forEachOrdered(fault ->
                        evidence.put(fault.getKey(), fault.getValue().heal().orElse("")));
        boolean recovered = awaitRecovery(SERVED_AFTER_HEALING);
        long ended = Uptime.millis();
        List<Fault> faults = round.stream()
                .map(one -> new Fault(
                        one.kind().name(),
                        one.target(),
                        one.kind().harm(),
                        injected,
                        healed,
                        ended,
                        recovered,
                        evidence.getOrDefault(one, "")))
                .toList();
        counted += faults.stream().filter(Fault::counts).count() >= (options.overlap() ? 2 : 1) ? 1 : 0;
        faults.forEach(history);
        faults.forEach(this::print);
        // Otherwise a gap that the next round causes would begin within this one.
        testbed.await(RECOVERY_MAX, () -> !recovered || workload.servedAfter(ended));
        return recovered;
    }

    private Injection inject(PlannedFault fault, Random random) {
        try {
            return fault.kind()
                    .injector()
                    .apply(new Scene(testbed, workload.tasks(), testbed.newFirewall(), fault.target(), leader, random));
        } catch (NoSuchElementException noTarget) {
            return Optional::empty;
        }
    }

    private void keepFor(Collection<Injection> injections, Duration time) {
        testbed.await(time, () -> {
            injections.forEach(Injection::hasTakenEffect);
            return false;
        });
    }

    private void keepUntilServed(Injection injection, Duration least) {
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
