package io.surestate.scheduler.classify;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The commands that a job runs, also those in its script and in {@code sh -c}, with the script's variables expanded.
 * The work is bounded whatever the job's size. Single use.
 */
final class JobCommands {
    static final int GROUPS_MAX = 8;
    /**
     * At most this much of a script is read: a quarter from its start, and the rest from its end, where the work
     * usually is.
     */
    private static final int SCRIPT_CHARS_MAX = 12_288;
    /** All scripts and expansions share this budget. A word costs {@link #WORD_COST} more than its length. */
    private static final int BUDGET_CHARS = 40_960;

    private static final int WORD_COST = 12;
    private static final int DEPTH_MAX = 3;
    private static final Set<String> KEYWORDS = Set.of(
            "if",
            "then",
            "else",
            "elif",
            "do",
            "while",
            "until",
            "!",
            "{",
            "export",
            "local",
            "declare",
            "-a",
            "readonly");
    private static final Set<String> SHELL_OPTIONS = Set.of("-c", "-lc", "-ec", "-ic", "-xc", "-euc", "-exc", "-ceu");

    private final List<List<String>> commands = new ArrayList<>();
    private final Map<String, String> variables = new LinkedHashMap<>();
    private int budget = BUDGET_CHARS;
    private boolean complete = true;

    private JobCommands() {}

    static JobCommands of(JobSpec spec) {
        JobCommands read = new JobCommands();
        read.complete = spec.getGroupsCount() <= GROUPS_MAX;
        spec.getGroupsList().stream().limit(GROUPS_MAX).forEach(read::addGroup);
        return read;
    }

    /** Returns the commands, each of which has at least one word. */
    List<List<String>> commands() {
        return commands;
    }

    /** Returns the names of the variables that its scripts set. */
    Set<String> variables() {
        return variables.keySet();
    }

    /** Returns whether every command and script was read in full. */
    boolean isComplete() {
        return complete;
    }

    /** sbatch and ssctl pass a script as one argument of a wrapper. */
    private void addGroup(TaskGroup group) {
        List<String> command = group.getCommandList();
        for (String word : command.subList(0, Math.min(command.size(), 16))) {
            if (word.startsWith("#!")) {
                addScript(word, 0);
                return;
            }
        }
        addCommand(command, 0);
    }

    private void addScript(String text, int depth) {
        String part = text;
        if (text.length() > SCRIPT_CHARS_MAX) {
            complete = false;
            int head = SCRIPT_CHARS_MAX / 4;
            String tail = text.substring(text.length() - (SCRIPT_CHARS_MAX - head));
            // The two parts are read separately, so that a quote which the cut leaves open does not swallow the end.
            addScript(text.substring(0, head), depth);
            part = tail.substring(tail.indexOf('\n') + 1);
        }
        if (trySpend(part.length())) {
            ShellLexer.commands(part).forEach(command -> addCommand(command, depth));
        }
    }

    private void addCommand(List<String> command, int depth) {
        if (!trySpend(2 * WORD_COST)) {
            return;
        }
        List<String> words = new ArrayList<>();
        for (int at = 0; at < command.size() && trySpend(WORD_COST); at++) {
            String word = command.get(at);
            if (words.isEmpty() && (KEYWORDS.contains(word) || tryAssign(word))) {
                continue;
            }
            if (at > 0 && SHELL_OPTIONS.contains(command.get(at - 1)) && word.indexOf(' ') > 0) {
                if (depth < DEPTH_MAX && (words.size() < 2 || !Programs.isPython(words.get(words.size() - 2)))) {
                    addScript(word, depth + 1);
                }
            } else if (!words.isEmpty() && Programs.HOUSEKEEPING.contains(words.get(0))) {
                return;
            } else {
                split(expand(word), words);
            }
        }
        if (!words.isEmpty() && !Programs.HOUSEKEEPING.contains(words.get(0))) {
            commands.add(words);
        }
    }

    private boolean tryAssign(String word) {
        int end = endOfName(word, 0);
        boolean appends = word.startsWith("+=", end);
        if (end == 0 || !(appends || word.startsWith("=", end))) {
            return false;
        }
        String name = word.substring(0, end);
        String value = word.substring(end + (appends ? 2 : 1));
        variables.put(name, expand(appends ? "$" + name + " " + value : value));
        return true;
    }

    /** A variable that the script does not set becomes its default value, or else a bare {@code $}. */
    private String expand(String word) {
        if (!trySpend(word.length())) {
            return "";
        }
        if (word.indexOf('$') < 0) {
            return word;
        }
        StringBuilder expanded = new StringBuilder();
        int at = 0;
        for (int dollar = word.indexOf('$'); dollar >= 0; dollar = word.indexOf('$', at)) {
            boolean braces = word.startsWith("{", dollar + 1);
            int start = dollar + (braces ? 2 : 1);
            int end = endOfName(word, start);
            int close = end;
            while (braces && close < word.length() && word.charAt(close) != '}') {
                close++;
            }
            String unset = braces && word.startsWith(":-", end) ? word.substring(end + 2, close) : "$";
            String value = variables.getOrDefault(word.substring(start, end), unset);
            if (!trySpend(value.length() + WORD_COST)) {
                return "";
            }
            expanded.append(word, at, dollar).append(value);
            at = Math.min(word.length(), braces ? close + 1 : end);
        }
        return expanded.append(word, at, word.length()).toString();
    }

    private void split(String text, List<String> words) {
        int start = 0;
        for (int at = 0; at <= text.length(); at++) {
            if (at == text.length() || text.charAt(at) <= ' ') {
                if (at > start && trySpend(start == 0 ? 0 : WORD_COST)) {
                    words.add(text.substring(start, at));
                }
                start = at + 1;
            }
        }
    }

    private int endOfName(String word, int start) {
        int end = start;
        while (end < Math.min(word.length(), start + 128)
                && (Character.isLetterOrDigit(word.charAt(end)) || word.charAt(end) == '_')) {
            end++;
        }
        return end;
    }

    /** Deducts from the budget. If that does not suffice, it marks the result as incomplete and returns false. */
    private boolean trySpend(int chars) {
        if (chars > budget) {
            complete = false;
            return false;
        }
        budget -= chars;
        return true;
    }
}
