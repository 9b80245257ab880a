package io.surestate.scheduler.cluster.backfill;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.scheduler.cluster.backfill.BackfillPlanner.End;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.statemachine.state.ClusterState;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RunningEndsTest {
    private final RunningEnds ends = new RunningEnds();

    private List<Long> predicted(long now, Set<String> completing, long... planned) {
        List<End> others =
                Arrays.stream(planned).mapToObj(time -> new End(time, List::of)).toList();
        return new FutureEnds(ends.predicted(ClusterState.empty(), now, completing), ends.size(), others)
                .stream().map(End::time).toList();
    }

    @Test
    void aJobEndsAsPredictedUntilThatHasPassedAndThenAtItsLimit() {
        ends.set("a", new ClusterTime(100), 10);
        ends.set("b", new ClusterTime(50), 20);
        ends.set("c", new ClusterTime(30), 70);

        assertThat(predicted(0, Set.of())).containsExactly(10L, 20L, 30L);
        assertThat(predicted(10, Set.of())).containsExactly(20L, 30L, 100L);
        assertThat(predicted(5, Set.of())).as("after the clock was set back").containsExactly(10L, 20L, 30L);
        assertThat(predicted(25, Set.of())).containsExactly(30L, 50L, 100L);
        ends.clear("b");
        assertThat(predicted(25, Set.of())).containsExactly(30L, 100L);
    }

    @Test
    void completingJobsEndNowAndPlannedOnesAreMergedIn() {
        ends.set("late", new ClusterTime(5), 0);
        ends.set("completing", new ClusterTime(90), 80);
        ends.set("other", new ClusterTime(60), 40);

        assertThat(predicted(10, Set.of("completing", "unknown"), 70, 20)).containsExactly(5L, 10L, 20L, 40L, 70L);
    }

    @Test
    void theFirstEndIsFoundWithoutReadingTheOthers() {
        int[] read = {0};
        Iterator<End> many = Stream.generate(() -> new End(read[0]++, List::of)).iterator();

        assertThat(new FutureEnds(many, 100_000, List.of()).get(2).time()).isEqualTo(2);
        assertThat(read[0]).isEqualTo(3);
    }
}
