package io.surestate.sim.openb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PodMixTest {
    private static final int[] GPUS = {0, 1, 1, 4};
    private static final int[] MILLI = {0, 500, 1000, 1000};
    private static final List<OpenbPod> PODS = IntStream.range(0, 40)
            .mapToObj(i -> new OpenbPod("p" + i, 4_000, 1_024, GPUS[i % 4], MILLI[i % 4], List.of()))
            .toList();

    @Test
    void factorsOfOneChangeNothing() {
        assertThat(new PodMix("same", 1, 1, 1, 1).of(PODS)).isEqualTo(PODS);
    }

    @Test
    void scalesEachClassByItsFactor() {
        List<OpenbPod> mix = new PodMix("mix", 0.5, 2.5, 3, 1.25).of(PODS);

        assertThat(mix).filteredOn(pod -> pod.totalGpuMilli() == 0).hasSize(5);
        assertThat(mix).filteredOn(pod -> pod.totalGpuMilli() == 500).hasSize(25);
        assertThat(mix).filteredOn(pod -> pod.totalGpuMilli() == 1_000).hasSize(10);
        assertThat(mix).filteredOn(pod -> pod.totalGpuMilli() == 4_000).hasSize(30);
        assertThat(mix).allMatch(pod -> pod.cpuMilli() == 5_000);
        assertThat(mix).extracting(OpenbPod::name).doesNotHaveDuplicates();
    }

    @Test
    void refusesFactorsOutOfRange() {
        for (double factor : new double[] {0, 11, Double.NaN}) {
            assertThatThrownBy(() -> new PodMix("mix", 1, factor, 1, 1))
                    .hasMessageContaining("shares: ")
                    .hasMessageContaining("(expected: more than 0, at most 10)");
        }
    }
}
