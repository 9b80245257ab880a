package io.surestate.slurm.step;

/** The script's steps count from 0. An srun that a task starts on another node counts in a range of that node's own. */
public final class StepNumbers {
    private static final int OTHER_NODES_FIRST = 1_000_000_000;
    private static final int PER_NODE = 100_000;

    private StepNumbers() {}

    static int first(int node) {
        return node == 0 ? 0 : OTHER_NODES_FIRST + node * PER_NODE;
    }

    /** Returns the position, among the job's nodes, of the one whose srun has started a step. */
    public static int nodeOf(long step) {
        return (int) (Math.max(0, step - OTHER_NODES_FIRST) / PER_NODE);
    }
}
