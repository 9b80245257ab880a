package io.surestate.command.follow;

import java.util.OptionalInt;

/**
 * Says how output is shown.
 *
 * @param tail is how many of the lines that each stream already has are shown; all if it is empty
 * @param timestamps says whether each line begins with its time
 */
public record OutputView(OptionalInt tail, boolean timestamps) {
    public static final int TAIL_MAX = 100_000;

    static final OutputView PLAIN = new OutputView(OptionalInt.empty(), false);

    OutputView withoutTail() {
        return new OutputView(OptionalInt.empty(), timestamps);
    }
}
