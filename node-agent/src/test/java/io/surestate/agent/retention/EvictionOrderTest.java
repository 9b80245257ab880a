package io.surestate.agent.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class EvictionOrderTest {
    private static final long RESERVE = 1_000;

    private static Holding files(String id, String tenant, long amount, long age) {
        return new Holding(id, tenant, Holding.Kind.FILES, amount, 0, age);
    }

    private static Holding task(String id, String tenant, long amount, long growing) {
        return new Holding(id, tenant, Holding.Kind.TASK, amount, growing, 0);
    }

    private static List<String> next(long free, Holding... holdings) {
        return EvictionOrder.next(free, RESERVE, List.of(holdings)).stream()
                .map(Holding::id)
                .toList();
    }

    @Test
    void nothingGoesWhileTheDiskHasItsReserve() {
        assertThat(next(RESERVE, files("result", "a", 90_000, 9), task("dd", "b", 90_000, 90_000)))
                .isEmpty();
    }

    @Test
    void theTaskThatFillsTheDiskGoesBeforeLargerResultsAndIdleTasks() {
        for (long free : List.of(RESERVE - 1, 0L)) {
            assertThat(next(
                            free,
                            files("result", "a", 4_000, 9),
                            task("idle", "a", 3_000, 0),
                            task("dd", "b", 2_000, 2_000)))
                    .containsExactly("dd");
        }
    }

    @Test
    void aResultThatHasJustBeenWrittenGoesOnlyIfNoTaskFillsTheDiskAndItIsShort() {
        Holding fresh = new Holding("fresh", "a", Holding.Kind.FILES, 4_000, 4_000, 0);
        assertThat(next(0, fresh, task("dd", "b", 2_000, 2_000))).containsExactly("dd");
        assertThat(next(0, fresh, files("larger", "b", 5_000, 9))).containsExactly("fresh");
        assertThat(next(RESERVE - 1, fresh)).isEmpty();
    }

    @Test
    void nobodyElsePaysForWhatATenantHasLeftOutsideTheAgentsDirectories() {
        Holding left = new Holding("", "b", Holding.Kind.ELSEWHERE, 9_000, 0, 0);
        Holding result = files("result", "a", 4_000, 9);
        assertThat(next(0, result, left)).isEmpty();
        assertThat(next(0, result, left, task("next", "b", 100, 100))).containsExactly("next");
        assertThat(next(0, result, left, task("dd", "c", 500, 500))).containsExactly("dd");
    }

    @Test
    void aLargerTenantPaysOnlyIfTheDiskIsShortEvenWithoutWhatAnotherHasLeftThere() {
        Holding left = new Holding("", "b", Holding.Kind.ELSEWHERE, RESERVE / 2, 0, 0);
        Holding little = new Holding("", "b", Holding.Kind.ELSEWHERE, RESERVE / 2 - 1, 0, 0);
        Holding result = files("result", "a", 4_000, 9);

        assertThat(next(0, result, left)).isEmpty();
        assertThat(next(0, new Holding("fresh", "a", Holding.Kind.FILES, 4_000, 4_000, 0), left))
                .isEmpty();
        assertThat(next(0, result, left, files("own", "b", 100, 1))).containsExactly("own");
        assertThat(next(0, result, little)).containsExactly("result");
    }

    @Test
    void manySmallWritersOfOneTenantCountTogether() {
        assertThat(next(0, files("result", "a", 8_000, 9), task("one", "b", 500, 500), task("two", "b", 600, 600)))
                .containsExactly("two");
    }

    @Test
    void aDiskFullOfResultsStopsNoSmallTaskAndTakesFromTheLargestTenantOnceItIsShort() {
        Holding[] holdings = {
            files("oldest", "a", 3_000, 99),
            files("new", "b", 5_000, 1),
            files("old", "b", 700, 50),
            task("small", "c", 100, 100)
        };
        assertThat(next(RESERVE / 2, holdings)).isEmpty();
        assertThat(next(RESERVE / 2 - 1, holdings)).containsExactly("old");
        assertThat(next(0, holdings)).containsExactly("new");
    }

    @Test
    void aTenantWhoseIdleTaskHoldsTheMostLosesItsResultsAndThenThatTask() {
        Holding other = files("other", "b", 2_000, 99);
        assertThat(next(0, other, task("idle", "a", 6_000, 0), files("own", "a", 10, 1)))
                .containsExactly("own");
        assertThat(next(0, other, task("idle", "a", 6_000, 0))).containsExactly("idle");
    }

    @Test
    void onADiskThatOthersHaveFilledJobsMayUseHalfOfTheRest() {
        assertThat(next(300, task("half", "a", 300, 300))).isEmpty();
        assertThat(next(200, task("more", "a", 400, 400))).containsExactly("more");
        assertThat(next(0, task("tiny", "a", 5, 5), files("log", "b", 5, 9))).isEmpty();
    }
}
