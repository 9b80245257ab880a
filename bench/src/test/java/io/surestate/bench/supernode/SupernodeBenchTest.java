package io.surestate.bench.supernode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.surestate.bench.supernode.MixJob.Kind;
import io.surestate.bench.supernode.Packing.Figure;
import io.surestate.manifest.hardware.FakeNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SupernodeBenchTest {
    private static final long HOUR = 3_600_000;
    private static final Racks TWO = Racks.parse("2xnvl72");

    private static Packing.Entry start(Packing packing, int... nodes) {
        Packing.Entry entry = packing.submit(new MixJob(Kind.SBATCH, nodes.length, 4, 0, HOUR));
        entry.start(IntStream.of(nodes).mapToObj(FakeNodes::name).toList());
        return entry;
    }

    @Test
    void aSplitWasAvoidableOnlyIfOneRackHadEnoughNodesThatWereEmptyAndUp() {
        Packing packing = new Packing(TWO, 0);
        start(packing, IntStream.range(0, 16).toArray());
        start(packing, IntStream.range(19, 36).toArray());
        start(packing, 17, 18).stop();
        packing.setDown(16, true);
        start(packing, 17, 18);

        assertThat(packing.get(Figure.OVER_NEEDED)).isEqualTo(50);
        assertThat(packing.get(Figure.OVER_POSSIBLE)).isEqualTo(25);
    }

    @Test
    void leavesOutTheWarmUpAndCountsJobsThatStillWait() {
        Packing packing = new Packing(TWO, HOUR);
        Packing.Entry early = start(packing, IntStream.range(9, 27).toArray());
        packing.elapse(2 * HOUR);
        early.stop();
        packing.submit(early.job);
        packing.elapse(3 * HOUR);

        assertThat(packing.get(Figure.OCCUPANCY)).isEqualTo(12.5);
        assertThat(packing.get(Figure.GANG_WAIT)).isEqualTo(3);
        assertThat(packing.get(Figure.OVER_NEEDED)).isNaN();
    }

    @Test
    void aPreemptionCostsTheUnsavedWorkAndARestartAtEachChangeOfSize() {
        long restart = RemainingWork.RESTART_MILLIS;
        RemainingWork work = new RemainingWork(new MixJob(Kind.TRAINING, 2, 4, 0, 4 * HOUR));
        work.start(0, 2);
        work.save(HOUR);
        work.preempt(2 * HOUR);
        assertThat(work.takeLoss()).isEqualTo(8.0 * HOUR);

        work.start(3 * HOUR, 2);
        assertThat(work.endMillis()).isEqualTo(6 * HOUR + restart);
        work.resize(4 * HOUR + restart, 1);
        assertThat(work.endMillis()).isEqualTo(8 * HOUR + 2 * restart);
        work.stop(work.endMillis());
        assertThat(work.takeLoss()).isEqualTo(8.0 * restart + 4.0 * restart);
    }

    @ParameterizedTest
    @CsvSource({"0, 252", "60, 36"})
    void aBorrowerLosesItsWorkSinceTheLastCheckpoint(long checkpointMinutes, double lostHours) {
        // Each gang takes one of two racks, and this seed gives only the third to the second tenant.
        MixJob gang = new MixJob(Kind.RACK, 18, 4, 18, 5 * HOUR);
        Iterator<Mix.Arrival> arrivals = List.of(
                        new Mix.Arrival(0, gang),
                        new Mix.Arrival(0, gang),
                        new Mix.Arrival(7 * HOUR / 2, gang),
                        new Mix.Arrival(Long.MAX_VALUE, gang))
                .iterator();
        Mix mix = new Mix() {
            @Override
            public Arrival next() {
                return arrivals.next();
            }

            @Override
            public long warmUpMillis() {
                return 0;
            }

            @Override
            public long endMillis() {
                return 4 * HOUR;
            }
        };
        Tenants tenants = new Tenants(2, checkpointMinutes * 60_000, false);
        Scenario scenario = new Scenario(TWO, false, TimeLimits.EXACT, 0, tenants, List.of());

        Packing run = new VirtualRun(scenario, mix, 3).play(mix.endMillis());

        assertThat(run.get(Figure.LOST)).isEqualTo(lostHours);
    }

    @ParameterizedTest
    @ValueSource(strings = {"4xnvl72", "16xcloudmatrix384"})
    void theSyntheticMixHasItsLoadAndShares(String cluster) {
        Racks racks = Racks.parse(cluster);
        List<Mix.Arrival> all = Stream.generate(new SyntheticMix(racks, 0.9, HOUR / 4, 1)::next)
                .limit(100_000)
                .toList();
        double work = all.stream().mapToDouble(one -> one.job().work()).sum();

        assertThat(work / racks.accelerators() / all.get(all.size() - 1).millis())
                .isCloseTo(0.9, within(0.001));
        Map.of(Kind.SINGLE, 0.14, Kind.SBATCH, 0.4 / 3, Kind.SLICED, 0.08, Kind.RACK, 0.18, Kind.LARGE, 0.2)
                .forEach((kind, share) -> assertThat(all.stream()
                                        .map(Mix.Arrival::job)
                                        .filter(job -> job.kind() == kind)
                                        .mapToDouble(MixJob::work)
                                        .sum()
                                / work)
                        .as(kind.name())
                        .isCloseTo(share, within(0.02)));
    }

    @Test
    void aTraceOccupiesItsLoadAndFailuresMakeItsGangsWait(@TempDir Path directory) throws IOException {
        Path file =
                Files.writeString(directory.resolve("trace.csv"), "submission_time,duration,num_gpu\n7,14400,144\n");
        List<Packing> runs = new ArrayList<>();
        for (int failureDays : List.of(0, 5)) {
            Mix mix = new TraceMix(TraceMix.read(file, TWO), TWO, 0.5, 1);
            runs.add(new VirtualRun(
                            new Scenario(TWO, false, TimeLimits.NONE, failureDays, Tenants.NONE, List.of()), mix, 1)
                    .play(26 * HOUR));
        }

        assertThat(runs.get(0).get(Figure.OCCUPANCY)).isEqualTo(50);
        assertThat(runs.get(0).get(Figure.GANG_WAIT)).isZero();
        assertThat(runs.get(1).get(Figure.GANG_WAIT)).isPositive();
    }
}
