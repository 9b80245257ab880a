package io.surestate.slurm.batch;

import io.surestate.command.Caller;
import io.surestate.command.CliException;
import io.surestate.command.input.ManifestFiles;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Holds the file of {@code srun --multi-prog}, whose lines give ranks their commands. Immutable. */
public final class MultiProgram {
    private static final String OTHERS = "*";

    private final String file;
    private final List<String> arguments;
    private final Map<Integer, Entry> byRank = new HashMap<>();
    private Optional<List<Word>> ofOthers = Optional.empty();

    private record Word(String text, boolean quoted) {}

    /**
     * Holds the command of one rank.
     *
     * @param offset the rank's place among those of its line
     */
    private record Entry(List<Word> command, int offset) {}

    /**
     * Reads the file, or returns empty without the option. The first operand names the file, and the others are further arguments of
     * each command.
     */
    public static Optional<MultiProgram> of(SlurmOptions options, Caller caller) {
        if (!options.has(JobOption.MULTI_PROG)) {
            return Optional.empty();
        }
        List<String> operands = options.operands();
        return Optional.of(ManifestFiles.read(
                caller,
                operands.get(0),
                InputStream.nullInputStream(),
                "a file of ranks and commands",
                (source, text) -> new MultiProgram(operands.get(0), text, operands.subList(1, operands.size()))));
    }

    MultiProgram(String file, String text, List<String> arguments) {
        this.file = file;
        this.arguments = List.copyOf(arguments);
        text.replaceAll("\\\\\r?\n", "")
                .lines()
                .filter(line -> !line.isBlank() && !line.stripLeading().startsWith("#"))
                .forEach(this::add);
        if (byRank.isEmpty() && ofOthers.isEmpty()) {
            throw invalid(CliException.usage(file + ": empty (expected: lines of ranks and a command)"));
        }
    }

    private void add(String line) {
        List<Word> words = words(line);
        String ranks = words.get(0).text();
        if (words.size() < 2
                || !(ranks.equals(OTHERS)
                        || Stream.of(ranks.split(",", -1)).allMatch(range -> range.matches("[0-9]+(-[0-9]+)?")))) {
            throw invalid(Values.bad(file, line, "ranks such as 0,2-5 or *, and then a command"));
        }
        List<Word> command = words.subList(1, words.size());
        if (ranks.equals(OTHERS)) {
            ofOthers = Optional.of(command);
            return;
        }
        int offset = 0;
        for (String range : Values.list(ranks)) {
            String[] ends = range.split("-", 2);
            int first = Values.count(file, ends[0], 0);
            for (int rank = first, last = Values.count(file, ends[ends.length - 1], first); rank <= last; rank++) {
                if (byRank.put(rank, new Entry(command, offset++)) != null) {
                    throw invalid(Values.bad(file, line, "rank " + rank + " in one line only"));
                }
            }
        }
    }

    /** Single quotes keep spaces and percent signs, and a backslash keeps the next character. */
    private List<Word> words(String line) {
        List<Word> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean inQuotes = false;
        boolean quoted = false;
        for (int at = 0; at <= line.length(); at++) {
            char next = at < line.length() ? line.charAt(at) : ' ';
            if (next == '\'') {
                inQuotes = !inQuotes;
                quoted = true;
            } else if (next == '\\' && !inQuotes && at + 1 < line.length()) {
                word.append(line.charAt(++at));
            } else if (inQuotes || !Character.isWhitespace(next)) {
                word.append(next);
            } else if (quoted || !word.isEmpty()) {
                words.add(new Word(word.toString(), quoted));
                word.setLength(0);
                quoted = false;
            }
        }
        if (inQuotes) {
            throw invalid(Values.bad(file, line, "quotes closed"));
        }
        return words;
    }

    private CliException invalid(CliException cause) {
        return cause.inSlurm("Configuration file " + file + " invalid");
    }

    /** Sets the number of tasks that follows from the file, unless one is given or the file has a line for all others. */
    public void addTasksTo(SlurmOptions options) {
        if (ofOthers.isEmpty() && !options.has(JobOption.NTASKS) && !options.has(JobOption.NTASKS_PER_NODE)) {
            options.put(JobOption.NTASKS, Integer.toString(Collections.max(byRank.keySet()) + 1));
        }
    }

    /** Throws unless the file has a command for each rank, and none for further ones. */
    public void requireTasks(int tasks) {
        IntStream.range(0, tasks)
                .filter(rank -> ofOthers.isEmpty() && !byRank.containsKey(rank))
                .findFirst()
                .ifPresent(rank -> {
                    throw invalid(CliException.usage(
                            file + ": no command for task " + rank + " (expected: one for each of " + tasks + ")"));
                });
        byRank.keySet().stream()
                .filter(rank -> rank >= tasks)
                .min(Integer::compare)
                .ifPresent(rank -> {
                    throw invalid(Values.bad(file + ": task", rank.toString(), "0 to " + (tasks - 1)));
                });
    }

    /** Returns a rank's command, with the rank for {@code %t}, and its place among the ranks of its line for {@code %o}. */
    public List<String> command(int rank) {
        Entry entry = Optional.ofNullable(byRank.get(rank)).orElseGet(() -> new Entry(ofOthers.orElseThrow(), rank));
        Stream<String> words = entry.command().stream()
                .map(word -> word.quoted()
                        ? word.text()
                        : word.text()
                                .replace("%t", Integer.toString(rank))
                                .replace("%o", Integer.toString(entry.offset())));
        return Stream.concat(words, arguments.stream()).toList();
    }
}
