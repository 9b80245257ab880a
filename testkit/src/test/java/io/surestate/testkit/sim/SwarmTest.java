package io.surestate.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Seeds that each switch on a random subset of the features, and check liveness too. {@code -DswarmSeeds} names others, as in {@link Seeds}. */
class SwarmTest {
    private static final String FEW = "1";
    private static final long ALL = 60;

    @TempDir
    private Path directory;

    static LongStream seeds() {
        return Seeds.parse(System.getProperty("swarmSeeds", FEW));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("simulation")
    @Tag("smoke")
    void theFeaturesWorkTogether(long seed) {
        assertThat(Seeds.run(SimSettings.swarm(seed), directory).starts()).isPositive();
    }

    @Test
    @Tag("simulation")
    void limitsBindExternalSchedulersBesideArraysPoolsAndBudgets() {
        Set<String> seen = new TreeSet<>();
        LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(SimSettings::of)
                .filter(settings -> settings.schedulers() > 0)
                .limit(6)
                .map(settings -> settings.with(
                        SimFeature.EXTERNAL_LIMITS,
                        SimFeature.JOB_CLASSES,
                        SimFeature.ARRAYS,
                        SimFeature.ELASTIC_GANGS,
                        SimFeature.NODE_POOL,
                        SimFeature.POWER_BUDGET))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen).contains("conflict-QUOTA", "conflict-CLASS_LIMIT", "conflict-RESERVATION", "gang-BOUND");
    }

    @Test
    @Tag("simulation")
    void turnsAreTakenDeclinedAndMissedBesideLimitsArraysAndPools() {
        Set<String> seen = new TreeSet<>();
        LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(SimSettings::of)
                .filter(settings -> settings.schedulers() > 0)
                .limit(Integer.getInteger("turnSeeds", 8))
                .map(settings -> settings.with(
                        SimFeature.TURNS,
                        SimFeature.EXTERNAL_LIMITS,
                        SimFeature.JOB_CHANGES,
                        SimFeature.ARRAYS,
                        SimFeature.ELASTIC_GANGS,
                        SimFeature.NODE_POOL,
                        SimFeature.POWER_BUDGET))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen).contains("turn-confirmed", "turn-replaced", "turn-declined", "turn-missed");
    }

    @Test
    @Tag("simulation")
    void onlyJobsThatIgnoreCordonsStartOnCordonedNodes() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, 12)
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(
                                SimFeature.RERUNS,
                                SimFeature.IGNORED_CORDONS,
                                SimFeature.FEW_DOMAINS,
                                SimFeature.IMEX_CHANNELS,
                                SimFeature.NODE_POOL,
                                SimFeature.ARRAYS,
                                SimFeature.JOB_CLASSES))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));
        assertThat(seen).contains("cordon-ignored");
    }

    @Test
    @Tag("simulation")
    void maintenancesFinishBesideServicesRacksPoolsAndArrays() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, Integer.getInteger("maintenanceSeeds", 12))
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(
                                SimFeature.MAINTENANCE,
                                SimFeature.SERVICES,
                                SimFeature.IMEX_CHANNELS,
                                SimFeature.ELASTIC_GANGS,
                                SimFeature.NODE_POOL,
                                SimFeature.ARRAYS))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen)
                .contains(
                        "BATCH_PHASE_EMPTYING",
                        "MAINTENANCE_PHASE_PAUSED",
                        "MAINTENANCE_PHASE_FAILED",
                        "MAINTENANCE_PHASE_CANCELLED",
                        "MAINTENANCE_PHASE_COMPLETED");
    }

    @Test
    @Tag("simulation")
    void noOrderOfCommandsOpensANodeOrCompletesAnUpdateThatFailed() {
        Set<String> seen = new TreeSet<>();
        Seeds.parse(System.getProperty("closureSeeds", "1-12"))
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(
                                SimFeature.CLOSURES,
                                SimFeature.MAINTENANCE,
                                SimFeature.IMEX_CHANNELS,
                                SimFeature.FEW_DOMAINS,
                                SimFeature.NODE_POOL))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen)
                .contains(
                        "three-closures",
                        "handed-over",
                        "hook-cut-off",
                        "MAINTENANCE_PHASE_FAILED",
                        "MAINTENANCE_PHASE_COMPLETED");
    }

    @Test
    @Tag("simulation")
    void independentTasksAndTheirGangLeaveEachOtherRunning() {
        Set<String> seen = new TreeSet<>();
        Seeds.parse(System.getProperty("roleSeeds", "1-8"))
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(
                                SimFeature.ROLES,
                                SimFeature.ELASTIC_GANGS,
                                SimFeature.STALLS,
                                SimFeature.ARRAYS,
                                SimFeature.IMEX_CHANNELS,
                                SimFeature.JOB_CHANGES))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen)
                .contains(
                        "independent-restarts",
                        "independent-moves",
                        "independent-start-while-gang-restarts",
                        "roles-returned-to-queue");
    }

    @Test
    @Tag("simulation")
    void maintenancesFinishWhileWallClocksAreSet() {
        LongStream.rangeClosed(1, 4)
                .mapToObj(seed ->
                        SimSettings.of(seed).with(SimFeature.MAINTENANCE).withElectionsOnly(3_000))
                .forEach(settings ->
                        assertThat(Seeds.run(settings, directory).counted()).containsKey("BATCH_PHASE_DONE"));
    }

    @Test
    @Tag("simulation")
    void jobsRollBackOrNeverStartTwice() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, 20)
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(SimFeature.RERUNS, SimFeature.ARRAYS, SimFeature.ELASTIC_GANGS, SimFeature.HOOKS))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));
        assertThat(seen).contains("rollback", "rollback-refused", "no-requeue-lost", "exit-outlasts-reboot");
    }

    @Test
    @Tag("simulation")
    void singletonsRunOneAtATimeWhileTheyAreHeldRequeuedAndPreempted() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, Integer.getInteger("singletonSeeds", 8))
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(
                                SimFeature.SINGLETONS,
                                SimFeature.JOB_CHANGES,
                                SimFeature.ELEMENT_CHANGES,
                                SimFeature.JOB_CLASSES))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen).contains("singleton-waits");
    }

    @Test
    @Tag("simulation")
    void aJobResumesOnlyOnTheNodeWhoseDiskHasItsCheckpoints() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, Integer.getInteger("checkpointSeeds", 8))
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(
                                SimFeature.LOCAL_CHECKPOINTS,
                                SimFeature.JOB_CHANGES,
                                SimFeature.RERUNS,
                                SimFeature.MAINTENANCE))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen).contains("resumed-from-local-disk");
    }

    @Test
    @Tag("simulation")
    void nobodyHoldsMoreThanItsLimitsAndEveryAcceptedJobStarts() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, Integer.getInteger("limitSeeds", 4))
                .mapToObj(seed ->
                        SimSettings.of(seed).with(SimFeature.CLASS_LIMITS, SimFeature.ARRAYS, SimFeature.ELASTIC_GANGS))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen).contains("class-accepted", "class-refused");
    }

    @Test
    @Tag("simulation")
    void everyFeatureIsUsedWithManyMoreSeeds() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, ALL)
                .forEach(seed -> seen.addAll(
                        Seeds.run(SimSettings.swarm(seed), directory).counted().keySet()));
        assertThat(seen)
                .contains(
                        "budget",
                        "fabricpool",
                        "jobclass",
                        "pool-on",
                        "pool-boots-without-devices",
                        "deleted",
                        "delete-refused",
                        "input-read",
                        "imex-channel",
                        "stall-with-suspect",
                        "stall-without-suspect",
                        "restart-in-place",
                        "waited-for-lost-node",
                        "attachment-handed-over",
                        "service-converged",
                        "service-ROLLOUT_STATE_COMPLETE",
                        "service-ROLLOUT_STATE_FAILED",
                        "restart-awaits-replacement",
                        "job-hold",
                        "job-element-hold",
                        "job-throttle",
                        "job-several",
                        "job-requeue-finished",
                        "job-release",
                        "job-requeue",
                        "job-signal",
                        "job-event",
                        "job-priority",
                        "job-time-limit");
    }

    @Test
    @Tag("simulation")
    void slicesRestartWhileDomainsAreDrained() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, 20)
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(
                                SimFeature.FEW_DOMAINS,
                                SimFeature.IMEX_CHANNELS,
                                SimFeature.STALLS,
                                SimFeature.ELASTIC_GANGS))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen).contains("domain-cordons", "restart-awaits-replacement");
    }

    @Test
    @Tag("simulation")
    void channelsAreSharedOnlyByNameWhileCliquesChange() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, Integer.getInteger("cliqueSeeds", 8))
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(
                                SimFeature.IMEX_CHANNELS,
                                SimFeature.CLIQUE_CHANGES,
                                SimFeature.NAMED_CHANNELS,
                                SimFeature.STALLS,
                                SimFeature.ELASTIC_GANGS))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen).contains("clique-change-under-channel", "named-channel-shared");
    }

    @Test
    @Tag("simulation")
    void elasticGangsLoseTheirFirstTaskOrASlice() {
        assertReached(
                SimSettings::withoutSchedulers, "restart-for-first-task", "broken-slice-released", "max-domain-wait");
    }

    @Test
    @Tag("simulation")
    void elasticGangsFailAfterAPreemption() {
        assertReached(UnaryOperator.identity(), "failure-after-preemption");
    }

    @Test
    @Tag("simulation")
    void minReadyHoldsUpGuaranteesAndReservationsOnlyForReserveAfter() {
        // About one seed in eight reaches the case, and the search ends with the first.
        assertThat(LongStream.rangeClosed(1, ALL)
                        .mapToObj(seed -> SimSettings.of(seed)
                                .with(SimFeature.SERVICES, SimFeature.GUARANTEES, SimFeature.EXTERNAL_LIMITS))
                        .anyMatch(settings ->
                                Seeds.run(settings, directory).counted().containsKey("min-ready-overridden")))
                .isTrue();
    }

    @Test
    @Tag("simulation")
    void gangsReclaimTheirGuaranteeToGrow() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, Integer.getInteger("guaranteeSeeds", 8))
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(SimFeature.GUARANTEES, SimFeature.ELASTIC_GANGS, SimFeature.ARRAYS, SimFeature.STALLS))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));
        assertThat(seen).contains("min-run-time", "nominated-growth");
    }

    @Test
    @Tag("simulation")
    void claimantsOutlastVictimsThatHang() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, Integer.getInteger("slowVictimSeeds", 8))
                .mapToObj(seed -> SimSettings.of(seed)
                        .withElectionsOnly(10_000)
                        .withoutSchedulers()
                        .with(SimFeature.GUARANTEES, SimFeature.SLOW_VICTIMS, SimFeature.ELASTIC_GANGS))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));
        assertThat(seen).contains("slow-victim", "elected");
    }

    @Test
    @Tag("simulation")
    void noDeviceIsUnderTwoLiveLeases() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, Integer.getInteger("leaseSeeds", 8))
                .mapToObj(seed -> SimSettings.of(seed).with(SimFeature.LEASES, SimFeature.EXTERNAL_LIMITS))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));

        assertThat(seen)
                .contains(
                        "lease-granted",
                        "lease-renewed-by-new-leader",
                        "lease-of-another-ERROR_CODE_PERMISSION_DENIED");
    }

    /** Runs seeds with elastic slices until each of these cases has occurred. */
    private void assertReached(UnaryOperator<SimSettings> variant, String... cases) {
        Set<String> missing = new TreeSet<>(Set.of(cases));
        for (long seed = 1; seed <= ALL && !missing.isEmpty(); seed++) {
            SimSettings settings = variant.apply(SimSettings.of(seed).withElectionsOnly(10_000))
                    .with(SimFeature.ELASTIC_SLICES, SimFeature.IMEX_CHANNELS, SimFeature.ELASTIC_GANGS);
            if (SimElasticSlices.fits(settings)) {
                missing.removeAll(Seeds.run(settings, directory).counted().keySet());
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    @Tag("simulation")
    void noJobWaitsForEverForThePoolsUnknownHardware() {
        assertThat(LongStream.rangeClosed(1, ALL)
                        .mapToObj(seed -> SimSettings.of(seed).with(SimFeature.CLASS_LIMITS, SimFeature.NODE_POOL))
                        .anyMatch(settings ->
                                Seeds.run(settings, directory).counted().containsKey("class-refused-late")))
                .isTrue();
    }
}
