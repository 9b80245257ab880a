package io.surestate.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedCounterTest {
    private static long takeAll(SharedCounter counter, String principal) {
        while (counter.admits(principal, 1)) {
            counter.acquire(principal, 1);
        }
        return counter.of(principal);
    }

    @Test
    void oneGetsTheCommonPartAndEachFurtherOneHalfOfWhatIsLeft() {
        SharedCounter counter = new SharedCounter(SharedLimit.above(800));

        assertThat(Stream.of("a", "b", "c").map(principal -> takeAll(counter, principal)))
                .containsExactly(800L, 50L, 25L);

        counter.release("a", 800);
        assertThat(takeAll(counter, "c")).isEqualTo(750);
    }

    @Test
    void allTogetherStayWithinTheMaximum() {
        SharedCounter counter = new SharedCounter(new SharedLimit(700, 800));

        IntStream.range(0, 100).forEach(principal -> takeAll(counter, "p" + principal));

        assertThat(counter.of("p0")).isEqualTo(700);
        assertThat(counter.used()).isEqualTo(800);
    }
}
