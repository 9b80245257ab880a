package io.surestate.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which seeds: see {@link Seeds}. A failing seed belongs into {@code regression-seeds.txt}. */
class SimulationTest {
    private static final int ELASTIC_SEEDS = Integer.getInteger("elasticSeeds", 30);

    /** Reports of seeds that several tests look at. */
    private static final Map<Long, Simulation.Report> REPORTS = new ConcurrentHashMap<>();

    @TempDir
    private Path directory;

    private Simulation.Report report(long seed) {
        return REPORTS.computeIfAbsent(seed, once -> Seeds.run(once, directory));
    }

    static LongStream seeds() {
        return Seeds.requested();
    }

    static LongStream otherSeeds() {
        return Seeds.others();
    }

    static LongStream regressionSeeds() {
        return Seeds.regressions();
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("seeds")
    void everythingHoldsUnderFaultsAndComesToAnEnd(long seed) {
        Simulation.Report report = report(seed);
        assertThat(report.revisions()).isGreaterThan(report.jobs());
        assertThat(report.starts()).isPositive();
    }

    @Tag("simulation")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("otherSeeds")
    void everythingHoldsWithManyMoreSeeds(long seed) {
        everythingHoldsUnderFaultsAndComesToAnEnd(seed);
    }

    @Tag("simulation")
    @ParameterizedTest
    @MethodSource("regressionSeeds")
    void seedsThatFailedOnceStayGood(long seed) {
        assertThat(report(seed).revisions()).isPositive();
    }

    @Test
    @Tag("simulation")
    void aSeedReplaysEventByEvent() {
        Simulation.Report first = report(3);
        assertThat(Seeds.run(3, directory)).isEqualTo(first);
        assertThat(report(4).traceHash()).isNotEqualTo(first.traceHash());
    }

    @Test
    @Tag("safety")
    void everyKindOfFaultHappensWithinAFewSeeds() {
        Set<String> unseen = new TreeSet<>(List.of(
                "crash",
                "crash-all",
                "crash-at-SNAPSHOT_WRITTEN",
                "elected",
                "cut",
                "cut-one-way",
                "freeze-server",
                "unsynced-lost",
                "repeated",
                "wall-jump",
                "install",
                "snapshot",
                "kill-agent",
                "kill-keeper",
                "freeze-agent",
                "freeze-keeper",
                "freeze-machine",
                "power-off",
                "slow",
                "keeper-kill",
                "lost",
                "request-expired",
                "cancel",
                "force-cancel",
                "copy-on",
                "device-health",
                "devices",
                "fenced",
                "freeze-cluster",
                "cordoned",
                "drained",
                "uncordoned",
                "gang-moved",
                "unfreeze-cluster",
                "seal",
                "acknowledge",
                "gang-BOUND",
                "gang-HELD",
                "gang-NOMINATED",
                "conflict-TAKEN",
                "conflict-JOB",
                "hold-confirmed",
                "hold-released",
                "let-go",
                "watch",
                "watch-COMPACTED"));
        for (long seed = 1; seed <= 64 && !unseen.isEmpty(); seed++) {
            unseen.removeAll(report(seed).counted().keySet());
        }
        assertThat(unseen).isEmpty();
    }

    @Test
    @Tag("simulation")
    void gangsGrowShrinkAndMoveToSparesUnderFaults() {
        assertGangsChange(4);
    }

    @Test
    @Tag("simulation")
    void gangsGrowShrinkAndMoveToSparesWithManyMoreSeeds() {
        assertGangsChange(ELASTIC_SEEDS);
    }

    @Test
    @Tag("simulation")
    void budgetsAndFabricPoolsHoldUnderFaults() {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, ELASTIC_SEEDS)
                .mapToObj(seed -> SimSettings.of(seed)
                        .with(SimFeature.ELASTIC_GANGS, SimFeature.POWER_BUDGET, SimFeature.FABRIC_POOL))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));
        assertThat(seen).contains("budget", "COOLING_STATE_STALE", "COOLING_STATE_FAULT", "gang-NOMINATED");
    }

    @Test
    @Tag("simulation")
    void poolsHurtNoTaskAndLeakNoNodeWhateverTheirProviderDoes() {
        Set<String> seen = new TreeSet<>();
        Seeds.parse(System.getProperty("poolSeeds", "10"))
                .mapToObj(seed -> SimSettings.of(seed).with(SimFeature.NODE_POOL))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));
        assertThat(seen)
                .contains(
                        "pool-on",
                        "pool-off",
                        "pool-hang",
                        "pool-late",
                        "pool-lie",
                        "pool-no-capacity",
                        "pool-never-registers",
                        "pool-leader-killed");
    }

    private void assertGangsChange(int seeds) {
        Set<String> seen = new TreeSet<>();
        LongStream.rangeClosed(1, seeds)
                .mapToObj(seed -> SimSettings.of(seed).with(SimFeature.ELASTIC_GANGS))
                .forEach(settings ->
                        seen.addAll(Seeds.run(settings, directory).counted().keySet()));
        assertThat(seen).contains("resize", "gang-grew", "task-left", "task-swapped", "licenses");
    }

    @Test
    @Tag("simulation")
    void holdsEndWithinTwoSecondsHoweverOftenLeadersChangeAndClocksAreSet() {
        assertHoldsEndInTime(2);
    }

    @Test
    @Tag("simulation")
    void holdsEndWithinTwoSecondsWithManyMoreSeeds() {
        assertHoldsEndInTime(12);
    }

    private void assertHoldsEndInTime(int seeds) {
        Map<String, Integer> seen = new TreeMap<>();
        LongStream.rangeClosed(1, seeds)
                .mapToObj(seed -> SimSettings.of(seed).withElectionsOnly(700))
                .forEach(settings -> Seeds.run(settings, directory)
                        .counted()
                        .forEach((what, times) -> seen.merge(what, times, Integer::sum)));
        assertThat(seen).containsKeys("hold-expired");
        assertThat(seen.get("elected")).isGreaterThan(25 * seeds);
        assertThat(seen.get("wall-jump")).isGreaterThan(8 * seeds);
    }

    @Tag("slow")
    @Test
    void seedsAreNamedByCountByRangeOrOneByOne() {
        assertThat(Seeds.parse("3")).containsExactly(1L, 2L, 3L);
        assertThat(Seeds.parse("7-8")).containsExactly(7L, 8L);
    }
}
