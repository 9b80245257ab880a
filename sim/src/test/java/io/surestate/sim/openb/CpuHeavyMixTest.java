package io.surestate.sim.openb;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.sim.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The default policy against FGD on a generated cluster whose CPU runs out about when its GPUs do. */
class CpuHeavyMixTest {
    private static final List<Long> SEEDS = List.of(1L, 2L, 3L);

    private static final List<OpenbNode> NODES = IntStream.range(0, 200)
            .mapToObj(i -> i % 5 < 3
                    ? new OpenbNode("n" + i, 96_000, 393_216, 8, "a")
                    : new OpenbNode("n" + i, 104_000, 524_288, 2, "b"))
            .toList();

    private static List<OpenbPod> pods() {
        List<OpenbPod> pods = new ArrayList<>();
        add(pods, 200, 3_000, 1, 1000);
        add(pods, 400, 11_500, 1, 1000);
        add(pods, 200, 19_000, 1, 1000);
        add(pods, 200, 8_000, 1, 500);
        add(pods, 100, 4_000, 1, 250);
        add(pods, 5, 64_000, 8, 1000);
        add(pods, 100, 12_500, 0, 0);
        add(pods, 50, 32_000, 0, 0);
        return pods;
    }

    private static void add(List<OpenbPod> pods, int count, long cpuMilli, int gpus, int gpuMilli) {
        for (int i = 0; i < count; i++) {
            pods.add(new OpenbPod("p" + pods.size(), cpuMilli, 16_384, gpus, gpuMilli, List.of()));
        }
    }

    private static PolicyResult run(String policy, List<OpenbPod> pods) {
        return new InflationExperiment(NODES, pods, 1.3, Random::new, () -> 0)
                .run(
                        policy,
                        new OpenbPolicies(pods).named(policy).orElseThrow(),
                        SEEDS,
                        Runnable::run,
                        Progress.unseen());
    }

    @Test
    void leadsFgdWhereCpuIsScarce() {
        List<OpenbPod> pods = new PodMix("cpu-heavy", 2.5, 1, 1, 1).of(pods());
        PolicyResult fgd = run("fgd", pods);
        PolicyResult ours = run("surestate", pods);

        assertThat(ours.mean(100)).isGreaterThan(fgd.mean(100));
        assertThat(ours.mean(129)).isGreaterThan(fgd.mean(129) + 3);
    }
}
