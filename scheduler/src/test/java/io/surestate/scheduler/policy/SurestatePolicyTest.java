package io.surestate.scheduler.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeRowBuilder;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.placer.Placer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SurestatePolicyTest {
    private static final long GIB = 1L << 30;

    private static NodeRow node(String name, long cores, String model, int... free) {
        NodeRowBuilder row = NodeRow.builder(name).flatCpu(cores * 1000).memory(512 * GIB);
        for (int ordinal = 0; ordinal < free.length; ordinal++) {
            row.device(ordinal, DeviceKind.DEVICE_KIND_GPU, model, free[ordinal]);
        }
        return row.build();
    }

    private static Shape shape(long cores, int milli, String... models) {
        DeviceRequirement ask = new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of(models), 1, milli);
        return new Shape(cores * 1000, 4 * GIB, List.of(ask));
    }

    private static PolicyPerPart policy(ClusterCapacity capacity, int times, Shape... seen) {
        PolicyPerPart policy = new PolicyPerPart(capacity, new SplittableRandom(1));
        for (int i = 0; i < times; i++) {
            for (Shape shape : seen) {
                policy.observe(shape);
            }
        }
        return policy;
    }

    private static String chosen(ClusterCapacity capacity, Policy policy, Shape shape) {
        return capacity.node(
                        new Placer(capacity, policy).best(shape).orElseThrow().node())
                .name();
    }

    @Test
    void fillsAGapRatherThanBreakingAWholeDevice() {
        ClusterCapacity capacity = new ClusterCapacity(List.of(node("a", 32, "m", 1000), node("b", 32, "m", 530)));
        Policy policy = policy(capacity, 500, shape(8, 470), shape(8, 1000));
        assertThat(chosen(capacity, policy, shape(8, 470))).isEqualTo("b");
    }

    @Test
    void leavesAGapToTheTasksThatFitItBest() {
        ClusterCapacity capacity = new ClusterCapacity(List.of(node("a", 32, "m", 530), node("b", 32, "m", 350)));
        Policy policy = policy(capacity, 500, shape(4, 530), shape(4, 350), shape(4, 320));
        assertThat(chosen(capacity, policy, shape(4, 320))).isEqualTo("b");
    }

    @Test
    void sparesTheCpuThatDevicesNeed() {
        ClusterCapacity capacity =
                new ClusterCapacity(List.of(node("a", 16, "m", 1000, 1000), node("b", 64, "m", 1000, 1000)));
        Policy policy = policy(capacity, 500, shape(8, 1000));
        assertThat(chosen(capacity, policy, new Shape(8_000, GIB, List.of()))).isEqualTo("b");
    }

    @Test
    void sparesTheCpuOfTheAverageTaskAndNotOnlyOfTheLeanest() {
        ClusterCapacity capacity =
                new ClusterCapacity(List.of(node("a", 24, "m", 1000, 1000), node("b", 96, "m", 1000, 1000)));
        Policy policy = policy(capacity, 500, shape(2, 1000), shape(12, 1000), shape(16, 1000));
        assertThat(chosen(capacity, policy, new Shape(16_000, GIB, List.of()))).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void letsANearlyEmptyNodeBecomeIdleForTasksOfAWholeNode(int free) {
        ClusterCapacity capacity = new ClusterCapacity(List.of(eightGpus("emptier", 7), eightGpus("fuller", free)));
        Shape[] demand = IntStream.of(1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 4, 4, 8, 8, 8, 8, 8)
                .mapToObj(SurestatePolicyTest::wholeGpus)
                .toArray(Shape[]::new);

        assertThat(chosen(capacity, policy(capacity, 500, demand), wholeGpus(1)))
                .isEqualTo("fuller");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 8})
    void takesTheLastDeviceOfANodeRatherThanOneOfAnIdleNode(int demanded) {
        ClusterCapacity capacity = new ClusterCapacity(List.of(eightGpus("idle", 8), eightGpus("used", 1)));

        assertThat(chosen(capacity, policy(capacity, 500, wholeGpus(1), wholeGpus(demanded)), wholeGpus(1)))
                .isEqualTo("used");
    }

    private static NodeRow eightGpus(String name, int free) {
        return node(
                name,
                1_000,
                "m",
                IntStream.range(0, 8).map(gpu -> gpu < free ? 1000 : 0).toArray());
    }

    private static Shape wholeGpus(int count) {
        return new Shape(
                1_000L * count,
                GIB * count,
                List.of(new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of(), count, 1000)));
    }

    @Test
    void leavesAModelToTheTasksThatInsistOnIt() {
        ClusterCapacity capacity =
                new ClusterCapacity(List.of(node("a", 32, "wanted", 1000), node("b", 32, "other", 1000)));
        Policy policy = policy(capacity, 1_000, shape(8, 1000, "wanted"), shape(8, 1000));
        assertThat(chosen(capacity, policy, shape(8, 1000))).isEqualTo("b");
    }

    @Test
    void givesThatModelTooWhenNothingElseIsFree() {
        ClusterCapacity capacity = new ClusterCapacity(List.of(node("a", 32, "wanted", 1000)));
        Policy policy = policy(capacity, 1_000, shape(8, 1000, "wanted"), shape(8, 1000));
        assertThat(chosen(capacity, policy, shape(8, 1000))).isEqualTo("a");
    }

    @Test
    void learnsNothingFromAnotherPart() {
        NodeRow own = node("a", 32, "m", 1000, 530);
        ClusterCapacity alone = new ClusterCapacity(List.of(own));
        ClusterCapacity both = new ClusterCapacity(List.of(own, node("b", 96, "other", 1000)));
        Shape task = shape(4, 320, "m");
        Shape wide = shape(4, 530, "m");

        double expected = score(alone, policy(alone, 20, task, wide), task);

        assertThat(score(both, policy(both, 20, shape(2, 210, "other"), task, wide), task))
                .isEqualTo(expected)
                .isNotEqualTo(score(alone, policy(alone, 0), task));
    }

    private static double score(ClusterCapacity capacity, Policy policy, Shape shape) {
        return new Placer(capacity, policy).best(shape).orElseThrow().score();
    }

    @Test
    void hasABoundedNumberOfPartsUntilATaskJoinsThem() {
        List<String> models = IntStream.rangeClosed(0, PolicyPerPart.PARTS_MAX)
                .mapToObj(at -> "m" + at)
                .toList();
        ClusterCapacity capacity = new ClusterCapacity(
                models.stream().map(model -> node(model, 32, model, 1000)).toList());
        PolicyPerPart policy = policy(capacity, 0);

        models.forEach(model -> policy.observe(shape(4, 1000, model)));
        assertThat(policy.partCount()).isEqualTo(PolicyPerPart.PARTS_MAX);

        policy.observe(shape(4, 1000));
        assertThat(policy.partCount()).isOne();
    }

    @Test
    void steadyArrivalsVoidNoScoreAndOthersDo() {
        PolicyPerPart policy =
                policy(new ClusterCapacity(List.of(node("a", 32, "m", 1000))), 8_200, shape(8, 470), shape(8, 1000));
        long trainingCount = policy.trainingCount();
        for (int i = 0; i < 5_000; i++) {
            policy.observe(shape(8, 470));
            policy.observe(shape(8, 1000));
        }
        assertThat(policy.trainingCount()).isEqualTo(trainingCount);
        for (int i = 0; i < 5_000; i++) {
            policy.observe(shape(2, 230));
        }
        assertThat(policy.trainingCount()).isGreaterThan(trainingCount);
    }

    @Test
    void copesWithMoreShapesThanItRemembers() {
        PolicyPerPart policy =
                new PolicyPerPart(new ClusterCapacity(List.of(node("a", 32, "m", 1000))), new SplittableRandom(1));
        for (int i = 0; i < 6_000; i++) {
            policy.observe(shape(1 + i % 100, 1 + i % 999));
        }
        assertThat(policy.trainingCount()).isPositive();
    }
}
