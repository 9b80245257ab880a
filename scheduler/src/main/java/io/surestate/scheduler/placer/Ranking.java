package io.surestate.scheduler.placer;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.NodeRow;
import io.surestate.scheduler.capacity.NodeSet;
import io.surestate.scheduler.capacity.Shape;

/**
 * Holds one shape's scores for all nodes, and updates them from the capacity's change log on demand. A decision
 * therefore costs time in proportion to the changes since the last one for this shape, not to the nodes. Not
 * thread-safe.
 */
final class Ranking {
    private final ClusterCapacity capacity;
    private final Scorer scorer;
    private final Shape shape;
    private final long builtAtReindex;
    private final long builtAtRerank;
    private final long builtAtTraining;
    private final Tournament tournament;
    private long scoredAtChange;

    /** Scores every node once; nodes of equal state share the work. */
    Ranking(ClusterCapacity capacity, Scorer scorer, Shape shape, long trainingCount) {
        this.capacity = capacity;
        this.scorer = scorer;
        this.shape = shape;
        this.builtAtReindex = capacity.reindexCount();
        this.builtAtRerank = capacity.rerankCount();
        this.builtAtTraining = trainingCount;
        this.scoredAtChange = capacity.changeCount();
        double[] scores = new double[capacity.size()];
        StateScores known = new StateScores(capacity);
        for (int node = 0; node < scores.length; node++) {
            NodeRow row = capacity.node(node);
            if (!capacity.lacksDevices(node, shape) && row.fitsBesideDevices(shape)) {
                int twin = known.twin(node);
                scores[node] = twin < 0 ? scorer.score(shape, row) : scores[twin];
            } else {
                scores[node] = Scorer.UNFIT;
            }
        }
        this.tournament = new Tournament(scores, node -> capacity.rank(node, shape));
    }

    /** Returns whether the node indices, their ranks and the policy's training are still those for which the ranking was made. */
    boolean isCurrent(long trainingCount) {
        return builtAtReindex == capacity.reindexCount()
                && builtAtRerank == capacity.rerankCount()
                && builtAtTraining == trainingCount;
    }

    /** Returns the best node, or -1. */
    int best() {
        refresh();
        return tournament.size() == 0 || tournament.score(tournament.winner()) == Scorer.UNFIT
                ? -1
                : tournament.winner();
    }

    /** Returns the best of those nodes, or -1. */
    int best(NodeSet within) {
        refresh();
        int chosen = -1;
        for (int i = 0; i < within.size(); i++) {
            int node = within.get(i);
            boolean fits = tournament.score(node) != Scorer.UNFIT;
            if (fits && (chosen < 0 || tournament.beats(node, chosen))) {
                chosen = node;
            }
        }
        return chosen;
    }

    double score(int node) {
        refresh();
        return tournament.score(node);
    }

    /** Returns those of the nodes on which the shape fits. */
    NodeSet fitting(NodeSet within) {
        return best() < 0 ? NodeSet.NONE : within.filter(node -> tournament.score(node) != Scorer.UNFIT);
    }

    /** Returns whether the shape fits on any of the nodes. */
    boolean fitsAny(NodeSet within) {
        boolean anywhere = best() >= 0;
        for (int i = 0; anywhere && i < within.size(); i++) {
            if (tournament.score(within.get(i)) != Scorer.UNFIT) {
                return true;
            }
        }
        return false;
    }

    private void refresh() {
        capacity.forEachChanged(scoredAtChange, this::rescore);
        scoredAtChange = capacity.changeCount();
    }

    private void rescore(int node) {
        tournament.set(
                node, capacity.lacksDevices(node, shape) ? Scorer.UNFIT : scorer.score(shape, capacity.node(node)));
    }
}
