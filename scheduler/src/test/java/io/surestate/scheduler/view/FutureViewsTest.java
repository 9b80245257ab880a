package io.surestate.scheduler.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.JobSpec;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.RandomWorkload;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.function.Supplier;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FutureViewsTest {
    private static List<Supplier<List<Allocation>>> ends(ClusterState state) {
        return state.jobs().stream()
                .<Supplier<List<Allocation>>>map(job -> () -> JobFacts.allocations(state, job))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1", "4, 3", "5, 4"})
    void countsTheEndsUntilEnoughDevicesAreFree(int tasks, int expected) {
        TestCluster cluster = new TestCluster().nodes(4, "h", 8);
        List.of("a", "b", "c").forEach(name -> cluster.run(TestCluster.job("t", name, 1, 8, 0)));
        JobSpec spec = TestCluster.job("t", "next", tasks, 8, 0).getSpec();
        assertThat(new FutureViews(cluster.state(), List.of(), false).fewestEnds(List.of(spec), ends(cluster.state())))
                .isEqualTo(expected);
    }

    @Property(tries = 40, seed = "20261229")
    void noSearchSucceedsAfterFewerEnds(@ForAll long seed) {
        RandomWorkload workload = new RandomWorkload(seed, false);
        for (int i = 0; i < 8; i++) {
            workload.cluster.run(workload.nextJob());
        }
        List<Supplier<List<Allocation>>> ends = ends(workload.cluster.state());
        FutureViews views = new FutureViews(workload.cluster.state(), List.of(), false);
        DefaultScheduler scheduler = DefaultScheduler.probing();
        for (int i = 0; i < 8; i++) {
            JobSpec spec = workload.nextJob().getSpec();
            int fewest = views.fewestEnds(List.of(spec), ends);
            if (fewest > 0) {
                scheduler.show(views.after(ends.subList(0, fewest - 1).stream()
                        .flatMap(end -> end.get().stream())
                        .toList()));
                assertThat(scheduler.probe(new PendingGang("next", 1, 1, spec), NodeScope.ALL))
                        .isEmpty();
            }
        }
    }
}
