package io.surestate.server.subsystem.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.scheduler.cluster.QueueSnapshot;
import io.surestate.scheduler.estimate.QueueForecast;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.fixture.NoAgent;
import java.util.ArrayList;
import java.util.List;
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
        WarmUp warmUp = new WarmUp(jobs::get, () -> 0, goOn -> rounds.incrementAndGet());

        assertThat(roundsWith(warmUp, WarmUp.JOBS_MIN - 1)).isZero();
        assertThat(roundsWith(warmUp, 1_000)).isEqualTo(WarmUp.ROUNDS);
        assertThat(roundsWith(warmUp, 1_999)).isZero();
        assertThat(roundsWith(warmUp, 2_000)).isEqualTo(WarmUp.ROUNDS);
    }

    @Test
    void anElectionEndsARoundAndPostponesTheNext() {
        AtomicInteger term = new AtomicInteger();
        List<Boolean> wentOn = new ArrayList<>();
        WarmUp warmUp = new WarmUp(() -> 1_000, term::get, goOn -> {
            wentOn.add(goOn.getAsBoolean());
            term.incrementAndGet();
            wentOn.add(goOn.getAsBoolean());
        });

        warmUp.poll();
        warmUp.poll();
        assertThat(wentOn).containsExactly(true, false);
        warmUp.poll();
        assertThat(wentOn).hasSize(4);
    }

    @Test
    void aRoundThatFailsDoesNotStopTheServer() {
        WarmUp warmUp = new WarmUp(jobs::get, () -> 0, goOn -> {
            throw new IllegalStateException("round " + rounds.incrementAndGet());
        });

        assertThat(roundsWith(warmUp, 1_000)).isEqualTo(WarmUp.ROUNDS);
    }

    @Test
    void aDryRunSeesTheQueueAndChangesNothing() {
        LoneServer server = LoneServer.leading();
        server.core().agents().hello(new NoAgent(), LoneServer.hello("n1", "i", 1));
        server.settle();
        server.holdScheduler();
        server.submit(LoneServer.job("fits", 1, 1_000));
        server.submit(LoneServer.job("waits", 1, 1_000));
        long revision = server.state().revision();
        long passes = server.core().scheduling().statistics().getPasses();

        QueueSnapshot snapshot = server.core().scheduling().dryRun(QueueForecast::snapshot);
        server.settle();

        assertThat(snapshot.first())
                .extracting(position -> position.job().getName())
                .containsExactly("waits");
        assertThat(server.state().revision()).isEqualTo(revision);
        assertThat(server.core().scheduling().statistics().getPasses()).isEqualTo(passes);
    }
}
