package io.surestate.cli.resident;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What one account takes, another does not lose. */
class LimitsTest {
    private final Admission<String> admission = new Admission<>();

    private long offer(String account, int calls) {
        return IntStream.range(0, calls)
                .filter(call -> admission.offer(account, account + call))
                .count();
    }

    @Test
    void callsBeyondAnAccountsLimitWaitInOrderAndFurtherOnesAreRefused() {
        assertThat(offer("a", 1_000)).isEqualTo(Admission.WAITING_PER_ACCOUNT_MAX);
        assertThat(admission.start()).hasSize(Admission.RUNNING_PER_ACCOUNT_MAX);
        assertThat(admission.start()).isEmpty();
        assertThat(offer("b", 1)).isOne();
        assertThat(admission.start()).containsExactly("b0");

        admission.finish("a");

        assertThat(admission.start()).containsExactly("a" + Admission.RUNNING_PER_ACCOUNT_MAX);
    }

    @Test
    void aFullProcessStillRunsOneCallOfEachAccount() {
        IntStream.range(0, 10).forEach(account -> offer("busy" + account + "-", 20));
        assertThat(admission.start()).hasSize(Admission.RUNNING_MAX);

        offer("late", 2);
        assertThat(admission.start()).containsExactly("late0");
        admission.finish("late");
        assertThat(admission.start()).containsExactly("late1");
    }

    @Test
    void memoryIsLimitedForEachAccountAndInAllButSmallCommandsAlwaysRun() {
        MemoryBudget budget = new MemoryBudget();
        MemoryBudget.Share first = budget.open("a");
        assertThat(first.take(MemoryBudget.ACCOUNT_BYTES_MAX)).isTrue();
        assertThat(budget.open("a").take(MemoryBudget.GUARANTEED_BYTES + 1)).isFalse();
        assertThat(budget.open("b").take(MemoryBudget.TOTAL_BYTES_MAX - MemoryBudget.ACCOUNT_BYTES_MAX))
                .isTrue();

        MemoryBudget.Share small = budget.open("c");
        assertThat(small.take(MemoryBudget.GUARANTEED_BYTES)).isTrue();
        assertThat(small.take(1)).isFalse();

        first.close();
        assertThat(small.take(1)).isTrue();
    }
}
