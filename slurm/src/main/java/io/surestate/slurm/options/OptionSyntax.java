package io.surestate.slurm.options;

import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.command.script.Script;
import io.surestate.manifest.NearestKey;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses options as getopt_long does for Slurm's commands. picocli differs where scripts depend on it: it takes the
 * next word as an optional value, and refuses values that look like options. Immutable.
 */
public final class OptionSyntax {
    private final CommandName command;
    private final List<Option> declared;
    private final Map<String, Option> byName = new TreeMap<>();
    private final Map<OptionKey, Option> byKey = new HashMap<>();
    private final Map<VariableScope, Map<String, Option>> byScope = new ConcurrentHashMap<>();

    OptionSyntax(CommandName command, List<Option> declared) {
        this.command = command;
        this.declared = declared;
        for (Option option : declared) {
            option.spellings().forEach(spelling -> register(byName, spelling, option));
            register(byKey, option, option);
            option.shared().ifPresent(key -> register(byKey, key, option));
        }
    }

    private <K> void register(Map<K, Option> index, K key, Option option) {
        if (index.put(key, option) != null) {
            throw new IllegalArgumentException(command + " declares " + key + " twice");
        }
    }

    /** Returns the command's options in the order of their declarations. */
    public List<Option> options() {
        return declared;
    }

    /** Returns the option for this key. Only a key from {@link OptionKey#ifDeclared} may have none. */
    Optional<Option> resolve(OptionKey key) {
        return key instanceof OptionKey.IfDeclared lenient
                ? Optional.ofNullable(byKey.get(lenient.key()))
                : Optional.of(require(key));
    }

    Option require(OptionKey key) {
        Option option = byKey.get(key);
        if (option == null) {
            throw new IllegalArgumentException(command + " does not declare the option " + key);
        }
        return option;
    }

    /** Returns the options by the names of their input variables of this scope, in the order of their declarations. */
    public Map<String, Option> variables(VariableScope scope) {
        return byScope.computeIfAbsent(scope, this::findVariables);
    }

    private Map<String, Option> findVariables(VariableScope scope) {
        Map<String, Option> byVariable = new LinkedHashMap<>();
        declared.forEach(
                option -> option.variables(scope, command).forEach(name -> register(byVariable, name, option)));
        return Collections.unmodifiableMap(byVariable);
    }

    /** Returns how the help names the main options, such as {@code -N} and {@code --mem}. */
    public List<String> mainOptions() {
        return mainOptions(option -> true);
    }

    public List<String> mainOptions(Predicate<Option> wanted) {
        return declared.stream()
                .filter(wanted)
                .flatMap(option -> option.helpIn(command).stream())
                .toList();
    }

    /** Returns forms such as {@code -N|--nodes=VALUE}, without the options that are hidden. An optional value gives two. */
    private List<String> forms() {
        return declared.stream()
                .filter(option -> !option.isHidden())
                .sorted(Comparator.comparing(Option::name))
                .flatMap(option -> Stream.of("", "=VALUE")
                        .filter(value -> value.isEmpty()
                                ? !option.argument().needsValue()
                                : option.argument().takesValue())
                        .map(value -> Stream.concat(option.letters().stream(), Stream.of("--" + option + value))
                                .collect(Collectors.joining("|"))))
                .toList();
    }

    /** Options end at the first operand, which is a program or script with its own. */
    public SlurmOptions parseUntilOperand(List<String> words) {
        return read(words, "", true);
    }

    public SlurmOptions parse(List<String> words) {
        return read(words, "", false);
    }

    public SlurmOptions parse(Script.Directive directive) {
        return read(directive.words(), directive.where() + ": ", false);
    }

    private SlurmOptions read(List<String> words, String where, boolean untilOperand) {
        SlurmOptions options = new SlurmOptions(this);
        Deque<String> rest = new ArrayDeque<>(words);
        while (!rest.isEmpty()) {
            String word = rest.remove();
            if (word.equals("--")) {
                break;
            } else if (word.startsWith("--")) {
                readLong(word, rest, where, options);
            } else if (word.startsWith("-") && word.length() > 1) {
                readShort(word, rest, where, options);
            } else {
                options.addOperand(word);
                if (untilOperand) {
                    break;
                }
            }
        }
        rest.forEach(options::addOperand);
        return options;
    }

    private void readLong(String word, Deque<String> rest, String where, SlurmOptions options) {
        String[] parts = word.split("=", 2);
        Option option = find(parts[0], where);
        if (parts.length == 2 && !option.argument().takesValue()) {
            throw Values.bad(where + parts[0], parts[1], "no value");
        }
        set(option, parts.length == 2 ? parts[1] : nextValue(option, rest, where), where, options);
    }

    private void readShort(String word, Deque<String> rest, String where, SlurmOptions options) {
        for (int at = 1; at < word.length(); at++) {
            Option option = find("-" + word.charAt(at), where);
            if (option.argument().takesValue() && at + 1 < word.length()) {
                set(option, word.substring(at + 1), where, options);
                return;
            }
            set(option, nextValue(option, rest, where), where, options);
        }
    }

    private static void set(Option option, String value, String where, SlurmOptions options) {
        if (option.argument() == Argument.COUNTED) {
            options.put(option, Integer.toString(options.count(option).orElse(0) + 1), where);
        } else if (option.argument().isList()) {
            options.append(option, value, where);
        } else {
            options.put(option, value, where);
        }
    }

    private static String nextValue(Option option, Deque<String> rest, String where) {
        if (option.argument().needsValue() && rest.isEmpty()) {
            throw CliException.usage(where + "--" + option + ": no value (expected: one)");
        }
        return option.argument().needsValue() ? rest.remove() : "";
    }

    private Option find(String typed, String where) {
        Option exact = byName.get(typed);
        if (exact != null) {
            return exact;
        }
        if (where.isEmpty() && typed.matches("--usage|--help")) {
            throw new UsageRequested(forms(), typed.equals("--help"));
        }
        List<Option> matches = byName.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(typed))
                .map(Map.Entry::getValue)
                .distinct()
                .toList();
        if (matches.size() == 1) {
            return matches.get(0);
        }
        List<String> usable = byName.entrySet().stream()
                .filter(entry ->
                        entry.getKey().startsWith(typed) && !entry.getValue().isRefused())
                .map(Map.Entry::getKey)
                .toList();
        if (!usable.isEmpty()) {
            throw CliException.usage(where + typed + ": ambiguous (expected: " + String.join(", ", usable) + ")");
        }
        throw CliException.usage(where + typed + ": unknown option ("
                + NearestKey.within(typed.length() / 3, typed, byName.keySet())
                        .filter(nearest -> !find(nearest, where).isRefused())
                        .map(nearest -> "did you mean " + nearest + "?")
                        .orElse("expected: one that --help lists")
                + ")");
    }
}
