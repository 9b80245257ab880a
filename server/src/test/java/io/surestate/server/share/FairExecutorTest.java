package io.surestate.server.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairExecutorTest {
    private final List<Runnable> turns = new ArrayList<>();
    private final List<String> done = new ArrayList<>();
    private String caller = "";
    private final FairExecutor executor = new FairExecutor(turns::add, SharedLimit.above(4), () -> caller);

    private void ask(String principal, int number) {
        caller = principal;
        executor.execute(() -> done.add(principal + number));
    }

    @Test
    void aFullQueueRejectsOnlyItsOwnerAndDelaysAnotherByOneTask() {
        IntStream.range(0, 4).forEach(number -> ask("loop", number));

        assertThatThrownBy(() -> ask("loop", 4)).isInstanceOf(RejectedExecutionException.class);
        ask("ada", 0);
        turns.forEach(Runnable::run);

        assertThat(done).containsExactly("loop0", "ada0", "loop1", "loop2", "loop3");
    }

    @Test
    void aTaskThatFailsGivesBackItsPlace() {
        for (int i = 0; i < 5; i++) {
            executor.execute(() -> {
                throw new IllegalStateException("defect");
            });
            assertThatThrownBy(turns.remove(0)::run).hasMessage("defect");
        }
    }
}
