package io.surestate.scheduler.cluster.rules;

import java.util.List;
import java.util.SplittableRandom;

/** Makes the random choices of one seed. */
final class Dice {
    private final SplittableRandom random;

    Dice(long seed) {
        random = new SplittableRandom(seed);
    }

    boolean percent(int chance) {
        return random.nextInt(100) < chance;
    }

    /** Includes both bounds. */
    int between(int least, int most) {
        return random.nextInt(least, most + 1);
    }

    int of(int... values) {
        return values[random.nextInt(values.length)];
    }

    <T> T of(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    /** Returns at least one of the values. */
    <T> List<T> some(List<T> values) {
        List<T> some = values.stream().filter(any -> random.nextBoolean()).toList();
        return some.isEmpty() ? List.of(of(values)) : some;
    }

    /** Returns how often one cluster uses a feature, in percent. Some do without it, so that the others meet more often. */
    int rate(int usual) {
        return of(0, usual, usual, 2 * usual);
    }
}
