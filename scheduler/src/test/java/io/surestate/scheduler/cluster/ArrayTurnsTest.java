package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the same work on 72 nodes as an array and as single jobs. */
class ArrayTurnsTest {
    private static final int NODES = 72;
    private static final int ELEMENTS = 100;

    /** Returns the elements that run at the end of the scenario, which must be those that run as single jobs. */
    private static List<String> running(BiConsumer<TestCluster, Consumer<Job.Builder>> scenario) {
        TestCluster singles = new TestCluster().nodes(NODES, "h", 1);
        scenario.accept(singles, job -> singles(singles, job, ELEMENTS));
        TestCluster array = new TestCluster().nodes(NODES, "h", 1);
        scenario.accept(array, job -> {
            job.getSpecBuilder().getArrayBuilder().setIndices("0-" + (ELEMENTS - 1));
            array.submit(job);
        });
        assertThat(sweep(array)).containsExactlyInAnyOrderElementsOf(sweep(singles));
        return sweep(array);
    }

    private static List<String> sweep(TestCluster test) {
        return test.runningNames().stream()
                .filter(name -> name.startsWith("sweep_"))
                .toList();
    }

    private static void singles(TestCluster test, Job.Builder job, int count) {
        IntStream.range(0, count).forEach(index -> test.submit(job.clone().setName(job.getName() + "_" + index)));
    }

    @Test
    void byPriority() {
        assertThat(running((test, submit) -> {
                    singles(test, job("lab", "low", 1, 1, HOUR), NODES);
                    Job.Builder sweep = job("lab", "sweep", 1, 1, HOUR);
                    sweep.getSpecBuilder().setPriority(100);
                    submit.accept(sweep);
                    test.settle();
                }))
                .hasSize(NODES);
    }

    @Test
    void byFairShare() {
        assertThat(running((test, submit) -> {
                    singles(test, job("other", "low", 1, 1, HOUR), NODES);
                    submit.accept(job("lab", "sweep", 1, 1, HOUR));
                    test.settle();
                }))
                .hasSize(NODES / 2);
    }

    @Test
    void byItsGuarantee() {
        assertThat(running((test, submit) -> {
                    test.tenant("lab", lab -> lab.setGuaranteed(devices("h", 20)));
                    singles(test, job("other", "low", 1, 1, HOUR), 2 * NODES);
                    test.settle();
                    submit.accept(job("lab", "sweep", 1, 1, HOUR));
                    test.pass(MINUTE);
                }))
                .hasSizeGreaterThanOrEqualTo(20);
    }

    @Test
    void byTheOrderOfJobsThatAreSubmittedAtOnce() {
        assertThat(running((test, submit) -> {
                    submit.accept(job("lab", "sweep", 1, 1, HOUR));
                    singles(test, job("lab", "later", 1, 1, HOUR), NODES);
                    test.settle();
                }))
                .hasSize(NODES);
    }

    @Test
    void byItsWaitingTime() {
        assertThat(running((test, submit) -> {
                    test.run(job("lab", "all", NODES, 1, HOUR));
                    submit.accept(job("lab", "sweep", 1, 1, HOUR));
                    test.pass(MINUTE);
                    singles(test, job("lab", "later", 1, 1, HOUR), NODES);
                    test.pass(HOUR);
                }))
                .hasSize(NODES);
    }
}
