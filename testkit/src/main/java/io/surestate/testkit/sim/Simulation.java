package io.surestate.testkit.sim;

import io.surestate.statemachine.CommittedEntry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Runs a whole cluster once under faults: servers, agents, a client. While things go wrong every invariant is checked after
 * every event; then everything heals and must come to an end. The same settings give the same run, event by event. Not thread-safe.
 */
public final class Simulation {
    private static final int TAIL_SHOWN = 60;
    private static final long CHECK_MILLIS = 500;
    private static final long IDLE_MILLIS = 20_000;

    private final SimSettings settings;
    private final SimWorld world;
    private final Faults faults;

    /**
     * A report holds the statistics of one run.
     *
     * @param traceHash equal for equal runs
     * @param events that happened
     * @param revisions that were committed
     * @param jobs that were submitted
     * @param starts of tasks that were looked at
     * @param counted how often each kind of thing happened: crash, elected, install, keeper-kill, ...
     */
    public record Report(
            long traceHash, long events, long revisions, int jobs, long starts, Map<String, Integer> counted) {
        public Report {
            counted = Map.copyOf(counted);
        }
    }

    private Simulation(SimSettings settings, Path directory) {
        this.settings = settings;
        this.world = new SimWorld(settings, directory);
        this.faults = world.faults();
    }

    /**
     * Runs it to its end.
     *
     * @param directory for snapshots, empty
     * @throws SimulationFailure with the seed, what is wrong, and the last events
     */
    public static Report run(SimSettings settings, Path directory) {
        return new Simulation(settings, directory).runAndClose();
    }

    /** Runs it as {@link #run(SimSettings, Path)} does, and returns the entries that were committed. */
    static List<CommittedEntry> committedLog(SimSettings settings, Path directory) {
        Simulation simulation = new Simulation(settings, directory);
        return LongStream.rangeClosed(1, simulation.runAndClose().revisions())
                .mapToObj(simulation.world.oracle()::entry)
                .toList();
    }

    private Report runAndClose() {
        try {
            return run();
        } catch (AssertionError | RuntimeException wrong) {
            throw new SimulationFailure(describe(wrong), world.events().tail(), wrong);
        } finally {
            world.servers().forEach(SimServer::closeStore);
        }
    }

    private String describe(Throwable wrong) {
        List<String> tail = world.events().tail();
        List<String> shown = tail.subList(Math.max(0, tail.size() - TAIL_SHOWN), tail.size());
        return "seed " + settings.seed() + " at " + world.events().nowMillis() + " ms: " + wrong.getMessage()
                + "\n  settings: " + settings + "\n  servers: "
                + world.servers().stream().map(SimServer::describe).toList() + "\n  nodes: "
                + world.machines().stream().map(SimNode::describe).toList() + "\n  last events:\n    "
                + String.join("\n    ", shown);
    }

    private Report run() {
        for (SimServer server : world.servers()) {
            server.start();
        }
        world.nodes().forEach(SimNode::powerOn);
        world.tasks().begin();
        SimWorkload workload = new SimWorkload(world);
        workload.submitJobs();
        world.watchers().forEach(SimWatcher::begin);
        world.schedulers().forEach(SimScheduler::begin);
        if (settings.schedulers() > 0) {
            world.operator().begin();
            if (workload.licensed()) {
                world.operator().sellLicenses();
            }
        }
        world.budgets().begin();
        if (settings.has(SimFeature.JOB_CHANGES)) {
            new SimJobChanges(world).begin();
        }
        if (settings.has(SimFeature.ELEMENT_CHANGES)) {
            new SimElementChanges(world).begin();
        }
        if (settings.has(SimFeature.RERUNS)) {
            new SimReruns(world).begin();
        }
        if (settings.has(SimFeature.STALLS)) {
            new SimStalls(world).begin();
        }
        if (settings.has(SimFeature.SERVICES)) {
            new SimServices(world).begin();
        }
        if (settings.has(SimFeature.CLASS_LIMITS)) {
            new SimClassLimits(world).begin();
        }
        if (settings.has(SimFeature.JOB_CLASSES)) {
            new SimClasses(world).begin();
        }
        if (settings.has(SimFeature.EXTERNAL_LIMITS)) {
            new SimLimits(world).begin();
        }
        for (int i = 0; settings.has(SimFeature.LEASES) && i < SimLeaseHolder.COUNT; i++) {
            new SimLeaseHolder(world, "platform" + i).begin();
        }
        if (settings.has(SimFeature.TURNS)) {
            new SimTurns(world, faults).begin();
        }
        if (settings.has(SimFeature.MAINTENANCE)) {
            new SimMaintenance(world).begin();
        }
        if (settings.has(SimFeature.CLOSURES)) {
            new SimClosures(world).begin();
        }
        world.pool().ifPresent(SimPool::begin);
        faults.begin();
        runUntil(settings.faultMillis());
        faults.end();
        if (settings.liveness()) {
            new SimLiveness(world).begin();
            workload.submitJobsWithTightLimits();
            runUntil(settings.faultMillis() + Faults.SCARCE_MILLIS);
        }
        converge();
        if (settings.liveness()) {
            awaitIdle();
            converge();
        }
        world.invariants().checkEnds();
        return new Report(
                world.events().hash(),
                world.events().happened(),
                world.oracle().committedIndex(),
                settings.jobs(),
                world.tasks().starts(),
                world.events().counted());
    }

    private void runUntil(long millis) {
        while (world.events().step(millis)) {
            world.invariants().verify();
        }
    }

    /** An idle cluster stops changing. */
    private void awaitIdle() {
        long until = world.events().nowMillis() + settings.healMillis();
        while (world.invariants().unchangedMillis() < IDLE_MILLIS) {
            if (world.events().nowMillis() > until) {
                throw new AssertionError("the idle cluster keeps changing");
            }
            runUntil(world.events().nowMillis() + CHECK_MILLIS);
        }
    }

    private void converge() {
        long until = world.events().nowMillis() + settings.healMillis();
        Optional<String> unfinished = Optional.of("not looked yet");
        while (unfinished.isPresent()) {
            long next = world.events().nowMillis() + CHECK_MILLIS;
            if (next > until) {
                throw new AssertionError(
                        "not over " + settings.healMillis() + " ms after the last fault: " + unfinished.get());
            }
            runUntil(next);
            unfinished = world.invariants()
                    .unfinished()
                    .or(() -> world.pool().flatMap(SimPool::unfinished))
                    .or(() -> world.leader()
                            .flatMap(leader -> SimMaintenance.unfinished(
                                    leader.applyLoop().views().newest().state())));
        }
    }
}
