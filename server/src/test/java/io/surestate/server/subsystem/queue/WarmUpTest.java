package io.surestate.server.subsystem.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Plan;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.fixture.NoAgent;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    private final AtomicInteger jobs = new AtomicInteger();
    private final AtomicInteger rounds = new AtomicInteger();

    private int roundsWith(WarmUp warmUp, int waiting) {
        jobs.set(waiting);
        for (int poll = 0; poll < 3 * WarmUp.ROUNDS; poll++) {
            warmUp.poll();
        }
        return rounds.getAndSet(0);
    }

    @Test
    void roundsRunOnlyUntilTheCodeIsWarmAndAgainWhenTheQueueHasDoubled() {
        WarmUp warmUp = new WarmUp(jobs::get, rounds::incrementAndGet);

        assertThat(roundsWith(warmUp, WarmUp.JOBS_MIN - 1)).isZero();
        assertThat(roundsWith(warmUp, 1_000)).isEqualTo(WarmUp.ROUNDS);
        assertThat(roundsWith(warmUp, 1_999)).isZero();
        assertThat(roundsWith(warmUp, 2_000)).isEqualTo(WarmUp.ROUNDS);
    }

    @Test
    void aRoundThatFailsDoesNotStopTheServer() {
        WarmUp warmUp = new WarmUp(jobs::get, () -> {
            throw new IllegalStateException("round " + rounds.incrementAndGet());
        });

        assertThat(roundsWith(warmUp, 1_000)).isEqualTo(WarmUp.ROUNDS);
    }

    @Test
    void aDryRunPlansAndChangesNothing() {
        LoneServer server = LoneServer.leading();
        server.core().agents().hello(new NoAgent(), LoneServer.hello("n1", "i", 1));
        server.settle();
        server.holdScheduler();
        server.submit(LoneServer.job("fits", 1, 1_000));
        server.submit(LoneServer.job("waits", 1, 1_000));
        long revision = server.state().revision();
        long passes = server.core().scheduling().statistics().getPasses();

        Plan plan = server.core().scheduling().dryRun().orElseThrow();
        server.settle();

        assertThat(plan.getGangsList()).hasSize(1);
        assertThat(server.state().revision()).isEqualTo(revision);
        assertThat(server.core().scheduling().statistics().getPasses()).isEqualTo(passes);
    }
}
