package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadQueueTest {
    private static final long COST = 2 * ReadQueue.LIGHT_NANOS_MAX;
    private static final int PAUSE_FACTOR = 3;

    private final ReadQueue<String> queue = new ReadQueue<>(new ReadQueue.Limits(3, 1, PAUSE_FACTOR));
    private long now = -5;

    private void add(String caller, int reads) {
        IntStream.range(0, reads).forEach(any -> queue.add(caller, caller, now));
    }

    private String run(boolean writesWait) {
        ReadQueue.Started<String> read = queue.start(now).orElseThrow();
        now += COST;
        queue.finish(read, COST, writesWait, now);
        return read.caller();
    }

    private void makeHeavy(String... callers) {
        for (String caller : callers) {
            add(caller, 1);
            run(false);
        }
    }

    @Test
    void aCallerThatHasReadLittleWaitsForNobody() {
        makeHeavy("poller");
        add("poller", 1_000);
        assertThat(queue.start(now)).isPresent();
        assertThat(queue.start(now)).isEmpty();

        add("newcomer", 1);

        assertThat(queue.start(now).map(ReadQueue.Started::caller)).contains("newcomer");
    }

    @Test
    void aBurstOfANewCallerTakesOneThreadBesideTheSharedOne() {
        add("burst", 100);

        assertThat(List.of(queue.start(now), queue.start(now), queue.start(now)))
                .extracting(Optional::isPresent)
                .containsExactly(true, true, false);
    }

    @Test
    void heavyCallersTakeTurnsAndPauseInProportionToTheirCost() {
        makeHeavy("many", "few");
        add("many", 100);
        add("few", 2);

        List<String> order = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            order.add(run(false));
            assertThat(queue.start(now)).isEmpty();
            assertThat(queue.pauseLeft(now)).isEqualTo(PAUSE_FACTOR * COST);
            now += queue.pauseLeft(now);
        }

        assertThat(order).containsExactly("many", "few", "many", "few");
    }

    @Test
    void aLoneReaderPausesOnlyForWrites() {
        makeHeavy("alone");
        add("alone", 1);
        run(false);
        assertThat(queue.pauseLeft(now)).isZero();

        add("alone", 1);
        run(true);

        assertThat(queue.pauseLeft(now)).isPositive();
    }

    @Test
    void aReadThatHasWaitedLongEndsThePause() {
        makeHeavy("one", "other");
        add("one", 1);
        add("other", 1);
        now += ReadQueue.PAUSED_NANOS_MAX;

        assertThat(List.of(run(true), run(true))).containsExactly("one", "other");
    }

    @Test
    void whatACallerHasUsedDecays() {
        makeHeavy("returning");
        now += 2 * ReadQueue.HALF_LIFE_NANOS;
        add("returning", 1);

        assertThat(queue.start(now).map(ReadQueue.Started::heavy)).contains(false);
    }
}
