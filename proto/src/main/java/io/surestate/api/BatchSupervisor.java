package io.surestate.api;

import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Recognizes the command of an sbatch job's tasks: {@code surestate-batch KEY=VALUE... -- SCRIPT}. */
public final class BatchSupervisor {
    public static final String PROGRAM = "surestate-batch";

    /** These settings describe the job, whereas the others only set up its processes. */
    private static final List<String> SHOWN_SETTINGS = List.of("tasks=", "requeue=", "input=");

    private BatchSupervisor() {}

    /** Returns what a list needs of a command: its program, and of a batch script the settings that describe its job. */
    public static List<String> summary(TaskGroup group) {
        if (!runs(group)) {
            return group.getCommandCount() == 0 ? List.of() : List.of(program(group.getCommand(0)));
        }
        List<String> kept = new ArrayList<>(List.of(PROGRAM));
        for (String word : group.getCommandList()) {
            if (word.equals("--")) {
                break;
            }
            for (String setting : SHOWN_SETTINGS) {
                if (word.startsWith(setting)) {
                    kept.add(word);
                }
            }
        }
        kept.add("--");
        return kept;
    }

    /** Returns the first word of a command as others may see it. By mistake it can be an assignment or a whole command line. */
    public static String program(String word) {
        for (int at = 0; at < word.length(); at++) {
            if (word.charAt(at) == '=' || Character.isWhitespace(word.charAt(at))) {
                return word.substring(0, at + 1) + "...";
            }
        }
        return word;
    }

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
