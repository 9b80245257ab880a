package io.surestate.testkit.sim;

import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.RegionPair;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SubmitJob;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Conservation;
import io.surestate.statemachine.state.query.RegionTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Three regions that send each other jobs through a schedule of partitions, lost, late and repeated requests, leader
 * changes, cancels and restores. No job may start twice. Unless a region was restored, every job must end at its origin,
 * and no record may be left. The ledgers keep no history, so a result survives only in the record of its import.
 */
public final class RegionSimulation {
    static final int FAULTS_MILLIS = 60_000;

    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final int JOBS = 10;
    private static final int TICK_MILLIS = 1_000;
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int END_MILLIS = 900_000;

    private final Random random;
    private final EventQueue events;
    private final Map<String, SimRegion> regions = new TreeMap<>();
    private final Map<String, Long> cutUntil = new TreeMap<>();
    private final Map<String, String> startedIn = new TreeMap<>();
    private final Set<String> cancelled = new TreeSet<>();
    private final Set<String> ended = new TreeSet<>();
    private final List<String> problems = new ArrayList<>();
    private boolean restored;

    /**
     * What a schedule showed.
     *
     * @param counts how often each kind of thing happened
     */
    public record Result(List<String> problems, Map<String, Integer> counts) {}

    private RegionSimulation(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        events = new EventQueue(random);
        NAMES.forEach(name -> regions.put(name, new SimRegion(name, NAMES, this, events, random)));
    }

    public static Result run(long seed) {
        RegionSimulation world = new RegionSimulation(seed);
        world.plan();
        world.play();
        return new Result(world.problems, world.events.counted());
    }

    private SimRegion any() {
        return region(NAMES.get(random.nextInt(NAMES.size())));
    }

    private SimRegion region(String name) {
        return Objects.requireNonNull(regions.get(name));
    }

    private void sometime(String kind, Runnable work) {
        events.after(random.nextInt(FAULTS_MILLIS), kind, work);
    }

    private void plan() {
        for (int number = 0; number < JOBS; number++) {
            String name = "job-" + number;
            SimRegion origin = any();
            events.after(random.nextInt(FAULTS_MILLIS / 3), "submit", () -> submit(origin, name));
            if (random.nextInt(6) == 0) {
                sometime(
                        "cancel",
                        () -> origin.apply(Envelope.newBuilder()
                                        .setCancelJob(CancelJob.newBuilder()
                                                .setTenant("default")
                                                .setJob(name)))
                                .ifPresent(accepted -> cancelled.add(name)));
            }
        }
        for (int fault = 1 + random.nextInt(6); fault > 0; fault--) {
            sometime("partition", this::partition);
            if (random.nextBoolean()) {
                sometime("leader-change", () -> any().changeLeader());
            }
        }
        if (random.nextInt(4) == 0) {
            SimRegion region = any();
            sometime("backup", () -> {
                ClusterState backup = region.state();
                restored = true;
                events.after(random.nextInt(FAULTS_MILLIS), "restore", () -> region.restore(backup));
            });
        }
    }

    private void submit(SimRegion origin, String name) {
        Job.Builder job = Job.newBuilder().setName(name).setTenant("default");
        job.getSpecBuilder()
                .setScheduler(Names.SCHEDULER_DEFAULT)
                .addAllRegions(random.nextBoolean() ? List.of(RegionTable.ANY) : List.of(any().name, any().name))
                .addGroupsBuilder()
                .setName("main")
                .setCount(1)
                .getResourcesBuilder()
                .setCpuMillicores(1_000);
        if (origin.apply(Envelope.newBuilder()
                        .setSubmitJob(SubmitJob.newBuilder().setJob(job)))
                .isEmpty()) {
            problems.add(name + " was refused");
        }
    }

    /** Cuts one direction of a link, both, or a whole region. */
    private void partition() {
        String one = any().name;
        long until = events.nowMillis() + random.nextInt(FAULTS_MILLIS / 2);
        boolean both = random.nextBoolean();
        for (String other : random.nextBoolean() ? NAMES : List.of(any().name)) {
            cutUntil.put(one + other, until);
            if (both) {
                cutUntil.put(other + one, until);
            }
        }
    }

    <R> CompletableFuture<R> call(RegionPair pair, BooleanSupplier wanted, BiConsumer<SimRegion, Consumer<R>> handler) {
        CompletableFuture<R> result = new CompletableFuture<>();
        events.after(TIMEOUT_MILLIS, "", () -> {
            if (wanted.getAsBoolean() && result.completeExceptionally(new TimeoutException())) {
                events.count("timeout");
            }
        });
        send(
                pair.getOrigin(),
                pair.getDestination(),
                () -> handler.accept(
                        region(pair.getDestination()),
                        answer -> send(pair.getDestination(), pair.getOrigin(), () -> {
                            if (wanted.getAsBoolean()) {
                                result.complete(answer);
                            }
                        })));
        return result;
    }

    private void send(String from, String to, Runnable delivery) {
        boolean faulty = events.nowMillis() < FAULTS_MILLIS && !from.equals(to);
        if (faulty && random.nextInt(10) == 0) {
            events.after(random.nextInt(FAULTS_MILLIS), "late", delivery);
        }
        if (from.equals(to)
                || (events.nowMillis() >= cutUntil.getOrDefault(from + to, 0L)
                        && !(faulty && random.nextInt(15) == 0))) {
            events.after(random.nextInt(100), "deliver", delivery);
        }
    }

    void started(Job job, String region) {
        events.count(job.hasOrigin() ? "remote-start" : "local-start");
        String earlier = startedIn.put(job.getName(), region);
        if (earlier != null) {
            problems.add(job.getName() + " started in " + earlier + " and again in " + region);
        }
    }

    void ended(Job job) {
        ended.add(job.getName());
        if (job.getGeneration() > 3) {
            events.count("rerouted");
        }
        if (job.getStatus().getPhase() == JobPhase.JOB_PHASE_SUCCEEDED && !startedIn.containsKey(job.getName())) {
            problems.add(job.getName() + " succeeded without a start");
        }
    }

    private void play() {
        long end = END_MILLIS;
        for (long now = TICK_MILLIS; now < end && problems.isEmpty(); now += TICK_MILLIS) {
            events.runUntil(now);
            regions.values().forEach(SimRegion::tick);
            if (end == END_MILLIS && now > 2 * FAULTS_MILLIS && (restored || ended.size() == JOBS)) {
                end = now + (restored ? FAULTS_MILLIS : 3 * TIMEOUT_MILLIS);
            }
        }
        for (SimRegion region : regions.values()) {
            problems.addAll(Conservation.problems(region.state()));
            int left = region.state().jobs().size()
                    + NAMES.stream()
                            .mapToInt(origin -> RegionTable.importsFrom(region.state(), origin)
                                    .size())
                            .sum();
            if (!restored && left > 0) {
                problems.add(left + " jobs and records are left in " + region.name);
            }
        }
        ended.stream()
                .filter(name -> !restored && !startedIn.containsKey(name) && !cancelled.contains(name))
                .forEach(name -> problems.add(name + " was lost"));
    }
}
