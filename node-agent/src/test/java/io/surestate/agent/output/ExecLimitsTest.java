package io.surestate.agent.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ExecOrder;
import io.surestate.api.v1.ExecStart;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExecLimitsTest {
    private final ExecLimits limits = new ExecLimits();

    /** Returns the sessions that a task of 32 cores gets of so many. */
    private List<Runnable> open(int count, String allocation, String... command) {
        ExecOrder order = ExecOrder.newBuilder()
                .setAllocationId(allocation)
                .setStart(ExecStart.newBuilder().addAllCommand(List.of(command)))
                .build();
        return IntStream.range(0, count)
                .mapToObj(number -> limits.open(order, () -> 32))
                .flatMap(Optional::stream)
                .toList();
    }

    @Test
    void stopsAndSignalsGetThroughWhileAllSessionsThatLastAreTaken() {
        for (String mode : List.of("attach", "feed", "reap")) {
            assertThat(open(100, "farm", "surestate-step", mode)).hasSize(90);
        }

        assertThat(open(1, "farm", "surestate-step", "stop")).hasSize(1);
        assertThat(open(1, "farm", "surestate-step-control")).hasSize(1);
    }

    @Test
    void stepsOnAllCoresLeaveTheSessionsOfTheNodeToOthers() {
        assertThat(open(64, "farm", "surestate-step")).hasSize(64);
        assertThat(open(100, "other", "sh")).hasSize(18);
    }

    @Test
    void aTaskThatTakesAllItCanKeepsNoStepOfAnotherFromStarting() {
        List<Runnable> greedy = open(100, "greedy", "surestate-step");

        assertThat(greedy).hasSize(16 + 64 + 10);
        assertThat(open(100, "other", "sh")).hasSize(18);
        assertThat(open(1, "other", "surestate-step")).hasSize(1);
        greedy.get(0).run();
        assertThat(open(2, "greedy", "surestate-step")).hasSize(1);
    }
}
