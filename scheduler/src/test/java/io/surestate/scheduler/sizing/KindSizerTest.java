package io.surestate.scheduler.sizing;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.scheduler.learning.JobKind;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KindSizerTest {
    private static final long GI = 1L << 30;
    private static final long REQUEST = 200 * GI;

    private final KindSizer sizer = new KindSizer(new FollowTheLeader());

    /** Returns how many of the tasks were retried. */
    private int run(int tasks, long bytes) {
        int retried = 0;
        for (int i = 0; i < tasks; i++) {
            retried +=
                    sizer.memory(REQUEST).filter(steps -> steps.retries(bytes)).isPresent() ? 1 : 0;
            sizer.learn(SizeSample.ofMemory(bytes, REQUEST, 60_000));
        }
        return retried;
    }

    private long first() {
        return sizer.memory(REQUEST).orElseThrow().first();
    }

    @Test
    void abstainsUntilItHasThreeSamples() {
        run(2, GI);
        assertThat(sizer.memory(REQUEST)).isEmpty();
        run(1, GI);
        assertThat(first()).isEqualTo(GI + (16 << 20));
    }

    @Test
    void abstainsIfTheUserAsksForMoreThanEver() {
        run(10, GI);
        assertThat(sizer.memory(REQUEST + 1)).isEmpty();
        assertThat(sizer.memory(REQUEST - 1)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 10, 100})
    void oneOutlierChangesNeitherSizeNorAdvice(int before) {
        run(before, GI);
        run(1, 100 * GI);
        assertThat(first()).isLessThan(GI * 12 / 10);
        assertThat(sizer.comparable(REQUEST).orElseThrow().nearlyAll(SizeSample::memoryBytes))
                .isEqualTo(GI);
    }

    @Test
    void followsAWorkloadThatGrowsOvernight() {
        run(200, GI);
        assertThat(run(100, 10 * GI)).isBetween(1, 5);
        assertThat(first()).isBetween(10 * GI, 11 * GI);
    }

    @Test
    void followsAWorkloadThatShrinksOvernight() {
        run(200, 10 * GI);
        assertThat(run(15, GI)).isZero();
        assertThat(first()).isLessThan(2 * GI);
    }

    /** Retries of the short tasks waste next to nothing, and must be rare all the same. */
    @ParameterizedTest
    @ValueSource(ints = {60, 300, 2_000})
    void retriesFewerThanOneInTwentyEvenIfTheLargeTasksAreShort(int tasks) {
        Random random = new Random(tasks);
        int retried = 0;
        for (int kind = 0; kind < 10; kind++) {
            KindSizer fresh = new KindSizer(new FollowTheLeader());
            for (int i = 0; i < tasks; i++) {
                boolean large = random.nextInt(100) < 15;
                long bytes = large ? 3 * GI + random.nextLong(GI) : GI + random.nextLong(GI / 16);
                retried += fresh.memory(REQUEST)
                                .filter(steps -> steps.retries(bytes))
                                .isPresent()
                        ? 1
                        : 0;
                fresh.learn(SizeSample.ofMemory(bytes, REQUEST, large ? 500 : 600_000));
            }
        }
        assertThat(retried).isLessThan(10 * tasks / 20);
    }

    @Property(tries = 200)
    void stepsAscendToTheRequest(
            @ForAll @Size(min = 3, max = 80) List<@LongRange(min = 1, max = 1L << 50) Long> needs,
            @ForAll @LongRange(min = 1, max = 1L << 50) long request) {
        KindSizer any = new KindSizer(new FollowTheLeader());
        needs.forEach(bytes -> any.learn(SizeSample.ofMemory(bytes, request, 1 + bytes % 1_000)));
        assertThat(any.memory(request).orElseThrow().bytes())
                .isSorted()
                .doesNotHaveDuplicates()
                .hasSizeLessThanOrEqualTo(4)
                .endsWith(request);
    }

    @Test
    void wasteCountsFailedAttemptsInFull() {
        MemorySteps steps = new MemorySteps(List.of(10L, 20L, 50L));
        assertThat(steps.waste(SizeSample.ofMemory(8, 50, 3))).isEqualTo(2 * 3);
        assertThat(steps.waste(SizeSample.ofMemory(25, 50, 3))).isEqualTo((10 + 20 + 25) * 3);
    }

    @Test
    void aTenantWithEndlessKindsDisplacesOnlyItsOwn() {
        SizeModel model = new SizeModel();
        Map<String, SizeSample> sample = Map.of("main", SizeSample.ofMemory(GI, REQUEST, 1));
        model.learn(new SizeModel.Observation(new JobKind("quiet", 0), sample));
        for (int kind = 0; kind < 2 * SizeModel.KINDS_MAX; kind++) {
            model.learn(new SizeModel.Observation(new JobKind("loud", kind), sample));
        }
        assertThat(model.kinds()).isEqualTo(SizeModel.KINDS_MAX);
        assertThat(model.history(new JobKind("quiet", 0), "main", REQUEST).samples())
                .hasSize(1);
        assertThat(model.history(new JobKind("loud", 0), "main", REQUEST).samples())
                .isEmpty();
    }
}
