package io.surestate.api;

import io.surestate.api.v1.TaskGroup;
import java.util.Optional;

/** Recognizes the command of an sbatch job's tasks: {@code surestate-batch KEY=VALUE... -- SCRIPT}. */
public final class BatchSupervisor {
    public static final String PROGRAM = "surestate-batch";

    private BatchSupervisor() {}

    public static boolean runs(TaskGroup group) {
        return group.getCommandCount() > 0 && group.getCommand(0).equals(PROGRAM);
    }

    /** Slurm's number of tasks, on all of the group's nodes. */
    public static int tasks(TaskGroup group) {
        return group.getCommandList().stream()
                .takeWhile(word -> !word.equals("--"))
                .filter(word -> word.matches("tasks=[0-9]{1,9}"))
                .map(word -> Integer.valueOf(word.substring("tasks=".length())))
                .findFirst()
                .orElse(group.getCount());
    }

    /** Whether it is that of an srun or salloc, whose caller takes the output and ends the job. */
    public static boolean isAttached(TaskGroup group) {
        return runs(group)
                && !group.getSubmitDir().isEmpty()
                && group.getOutput().isEmpty();
    }

    /** Whether a second attempt would fail instead of running the script. */
    public static boolean forbidsRequeue(TaskGroup group) {
        return runs(group)
                && group.getCommandList().stream()
                        .takeWhile(word -> !word.equals("--"))
                        .anyMatch("requeue=0"::equals);
    }

    /** The file that the script reads as its standard input. */
    public static Optional<String> input(TaskGroup group) {
        return group.getCommandList().stream()
                .takeWhile(word -> runs(group) && !word.equals("--"))
                .filter(word -> word.startsWith("input="))
                .map(word -> word.substring("input=".length()))
                .findFirst();
    }

    /** The text of the script. */
    public static Optional<String> script(TaskGroup group) {
        return group.getCommandList().stream()
                .dropWhile(word -> !runs(group) || !word.equals("--"))
                .skip(1)
                .findFirst();
    }
}
