package io.surestate.statemachine.job;

import io.surestate.api.v1.Job;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.Ids;
import java.util.BitSet;

/**
 * Chooses the uids of an array's new elements so that their numbers differ in the last four digits, from which scripts derive
 * ports. Those are the digits of the sum of a uid's log index and ordinal. So it skips ordinals until that sum exceeds the one
 * of the previous element, and has other digits than that of every live element. Not thread-safe.
 */
final class ElementIds {
    private static final int ENDINGS = 10_000;

    /** Below this ordinal, a job's number is exact as a double. */
    private static final int ORDINAL_MAX = 80_000;

    private final StateTransaction txn;
    private final boolean enabled;
    private final BitSet taken = new BitSet(ENDINGS);
    private long lastSum;

    ElementIds(StateTransaction txn, Job array) {
        this.txn = txn;
        this.enabled = txn.hasLevel(FeatureLevels.ELEMENT_NUMBERS);
        this.lastSum = array.getStatus().getArray().getLastIdSum();
        if (enabled) {
            for (JobEntry element : txn.state().elements(array)) {
                String uid = element.job().getUid();
                taken.set(ending(Ids.index(uid) + Ids.ordinal(uid)));
            }
        }
    }

    /** Makes the transaction's next id suitable for one more element. */
    void prepareNext() {
        if (!enabled) {
            return;
        }
        int first = ending(Math.max(nextSum(), lastSum + 1));
        int free = taken.nextClearBit(first) < ENDINGS ? taken.nextClearBit(first) : taken.nextClearBit(0);
        int skips = ending(free - nextSum());
        if (free < ENDINGS && txn.nextOrdinal() + skips < ORDINAL_MAX) {
            txn.skipIds(skips);
        }
        lastSum = nextSum();
        taken.set(ending(lastSum));
    }

    /** Returns what the array must store for the next pass. */
    long lastSum() {
        return lastSum;
    }

    private long nextSum() {
        return txn.index() + txn.nextOrdinal();
    }

    private static int ending(long sum) {
        return Math.floorMod(sum, ENDINGS);
    }
}
