package io.surestate.scheduler.placer;

import java.util.function.IntUnaryOperator;

/**
 * A tournament tree over node scores. The winner has the lowest rank, then the highest score, then the lowest index.
 * An update costs O(log n). Not thread-safe.
 */
final class Tournament {
    private final double[] scores;
    private final IntUnaryOperator rank;
    private final int[] winners;
    private final int leaves;

    /**
     * Takes the scores without copying the array, which from then on changes only through {@link #set}.
     *
     * @param rank gives the rank of an index; call {@link #set} when it changes
     */
    Tournament(double[] scores, IntUnaryOperator rank) {
        this.scores = scores;
        this.rank = rank;
        this.leaves = Math.max(1, Integer.highestOneBit(Math.max(1, scores.length * 2 - 1)));
        this.winners = new int[leaves];
        for (int inner = leaves - 1; inner >= 1; inner--) {
            play(inner);
        }
    }

    private void play(int inner) {
        int left = winnerOf(2 * inner);
        int right = winnerOf(2 * inner + 1);
        winners[inner] = right >= scores.length || !beats(right, left) ? left : right;
    }

    /** Returns whether one is strictly better than the other. */
    boolean beats(int one, int other) {
        if (scores[one] == Scorer.UNFIT || scores[other] == Scorer.UNFIT) {
            return scores[one] > scores[other];
        }
        int less = rank.applyAsInt(other) - rank.applyAsInt(one);
        return less != 0 ? less > 0 : scores[one] > scores[other];
    }

    /** Leaves follow the inner nodes; padding leaves lose to all others. */
    private int winnerOf(int at) {
        return at >= leaves ? at - leaves : winners[at];
    }

    void set(int index, double score) {
        scores[index] = score;
        for (int inner = (leaves + index) / 2; inner >= 1; inner /= 2) {
            play(inner);
        }
    }

    double score(int index) {
        return scores[index];
    }

    int size() {
        return scores.length;
    }

    /** Returns the index that wins. There must be at least one score. */
    int winner() {
        return leaves == 1 ? 0 : winners[1];
    }
}
