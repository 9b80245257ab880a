package io.surestate.testkit.sim;

import com.google.common.collect.ImmutableSortedSet;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The cluster size and fault rates of one seed.
 *
 * @param pollMillis between polls of an agent
 * @param faultMillis how long things go wrong
 * @param healMillis within which everything must be over after that
 * @param faultEveryMillis mean time between faults
 * @param lossPerMille of messages
 * @param repeatedPerMille of messages that arrive twice
 * @param clockPartsPerMillion by which machines' clocks run fast or slow at most
 * @param snapshotEveryMillis mean time between snapshots of a server
 * @param entriesKept log entries before a snapshot that are kept for those behind
 * @param copies machines with a copied disk come up beside the original ones. Nothing that a copy says is proof about
 *     the original, so such runs have no tasks that outlive their lease
 * @param onDisk keep states in RocksDB
 * @param devicesPerAgent accelerators of each machine
 * @param schedulers outside of the cluster; with any of them there is an operator who fences and freezes
 * @param watchers that follow everything
 * @param electionsOnly nothing fails but that leaders change and wall clocks are set
 * @param features what is in use beside plain jobs and nodes
 * @param liveness after the faults, resources stay scarce for a while, and {@link SimLiveness} checks what the cluster makes of that
 */
public record SimSettings(
        long seed,
        int servers,
        int agents,
        int coresPerAgent,
        int jobs,
        long leaseMillis,
        long heartbeatMillis,
        long pollMillis,
        long faultMillis,
        long healMillis,
        long faultEveryMillis,
        int lossPerMille,
        int repeatedPerMille,
        int clockPartsPerMillion,
        long snapshotEveryMillis,
        long entriesKept,
        boolean copies,
        boolean onDisk,
        int devicesPerAgent,
        int schedulers,
        int watchers,
        boolean electionsOnly,
        Set<SimFeature> features,
        boolean liveness) {
    private static final int SERVERS_MIN = 3;
    private static final int ON_DISK_ONE_IN = 10;
    private static final int MANY_AGENTS_ONE_IN = 25;
    private static final int COPIES_ONE_IN = 6;
    private static final int CLOCK_PARTS_PER_MILLION_MAX = 10_000;

    /** Everything drawn from the seed. */
    public static SimSettings of(long seed) {
        // Neighbouring seeds of a Random begin alike.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        boolean many = random.nextInt(MANY_AGENTS_ONE_IN) == 0;
        int servers = random.nextInt(4) > 0 ? SERVERS_MIN : 5 + 2 * random.nextInt(2);
        return new SimSettings(
                seed,
                servers,
                many ? 40 + random.nextInt(260) : 2 + random.nextInt(6),
                many ? 2 : 4 + random.nextInt(5),
                10 + random.nextInt(16),
                2_000 + random.nextInt(5_000),
                many ? 800 : 200 + random.nextInt(400),
                many ? 400 : 100,
                many ? 20_000 : 40_000 + random.nextInt(40_000),
                240_000,
                300 + random.nextInt(3_000),
                random.nextInt(4) == 0 ? 0 : random.nextInt(40),
                random.nextInt(3) == 0 ? 0 : random.nextInt(40),
                random.nextInt(4) == 0 ? 0 : random.nextInt(CLOCK_PARTS_PER_MILLION_MAX + 1),
                500 + random.nextInt(3_500),
                random.nextInt(25),
                random.nextInt(COPIES_ONE_IN) == 0,
                seed % ON_DISK_ONE_IN == 0 && servers == SERVERS_MIN,
                many ? 1 : 2 + random.nextInt(3),
                random.nextInt(4) == 0 ? 0 : 2,
                random.nextInt(3),
                false,
                Set.of(),
                false);
    }

    /**
     * The same with a random half of the features. Features that are always on together hide each other's faults, so each seed leaves
     * some out (Groce et al., "Swarm Testing", 2012).
     */
    public static SimSettings swarm(long seed) {
        Random random = new Random(new SplittableRandom(-seed).nextLong());
        SimSettings some = of(seed).with(Stream.of(SimFeature.values())
                .filter(any -> random.nextBoolean())
                .toArray(SimFeature[]::new));
        return some.copy(
                some.faultEveryMillis,
                some.lossPerMille,
                some.repeatedPerMille,
                some.schedulers,
                false,
                some.features,
                true);
    }

    boolean has(SimFeature feature) {
        return features.contains(feature);
    }

    /** The same cluster and the same work, where leaders change and wall clocks are set all the time and nothing else fails. */
    SimSettings withElectionsOnly(long everyMillis) {
        return copy(everyMillis, 0, 0, Math.max(1, schedulers), true, features, liveness);
    }

    /** Returns the same settings without outside schedulers, which evict gangs at random. */
    SimSettings withoutSchedulers() {
        return copy(faultEveryMillis, lossPerMille, repeatedPerMille, 0, electionsOnly, features, liveness);
    }

    /** The same cluster and faults, with these features. */
    public SimSettings with(SimFeature... others) {
        return copy(
                faultEveryMillis,
                lossPerMille,
                repeatedPerMille,
                schedulers,
                electionsOnly,
                ImmutableSortedSet.copyOf(others),
                liveness);
    }

    private SimSettings copy(
            long otherFaultEveryMillis,
            int otherLossPerMille,
            int otherRepeatedPerMille,
            int otherSchedulers,
            boolean otherElectionsOnly,
            Set<SimFeature> otherFeatures,
            boolean otherLiveness) {
        // A copied machine would confirm the original's caps and detaches.
        boolean mayCopy = !otherElectionsOnly
                && !otherFeatures.contains(SimFeature.POWER_BUDGET)
                && !otherFeatures.contains(SimFeature.FABRIC_POOL);
        return new SimSettings(
                seed,
                servers,
                agents,
                coresPerAgent,
                jobs,
                leaseMillis,
                heartbeatMillis,
                pollMillis,
                faultMillis,
                healMillis,
                otherFaultEveryMillis,
                otherLossPerMille,
                otherRepeatedPerMille,
                clockPartsPerMillion,
                snapshotEveryMillis,
                entriesKept,
                copies && mayCopy,
                onDisk,
                devicesPerAgent,
                otherSchedulers,
                watchers,
                otherElectionsOnly,
                otherFeatures,
                otherLiveness);
    }
}
