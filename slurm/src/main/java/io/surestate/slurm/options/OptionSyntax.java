package io.surestate.slurm.options;

import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.command.script.Script;
import io.surestate.manifest.NearestKey;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses options as getopt_long does for Slurm's commands. picocli differs where scripts depend on it: it takes the
 * next word as an optional value, and refuses values that look like options. Immutable.
 */
public final class OptionSyntax {
    private static final Pattern DECLARATION = Pattern.compile("([\\w|-]+)([=?+*]?)");
    private static final Pattern ABBREVIATION = Pattern.compile("([\\w-]+)\\[([\\w-]+)]");
    private final Map<String, Declared> byName = new TreeMap<>();

    private final Set<String> refused;

    /** This maps an option to the shortest abbreviation of it that a release has taken, where later options share that. */
    private final Map<String, String> keptAbbreviations;

    private record Declared(String name, boolean needsValue, boolean takesValue, boolean addsUp, boolean counts) {}

    /**
     * Declares the options.
     *
     * @param declarations are words such as {@code nodes|N= hold|H exclusive?}: the name and its aliases, then {@code =} for a
     *     required value, {@code ?} for an optional one, {@code +} for a list to which each repetition adds, or {@code *} for a flag
     *     whose value is how often it is given
     */
    public OptionSyntax(String declarations) {
        this(declarations, "");
    }

    /**
     * Declares the options, and further ones that are refused.
     *
     * @param refusedDeclarations options that are parsed only to be refused, and so are never suggested
     */
    public OptionSyntax(String declarations, String refusedDeclarations) {
        keptAbbreviations = Map.of();
        refused = refusedDeclarations.isEmpty() ? Set.of() : new OptionSyntax(refusedDeclarations).byName.keySet();
        DECLARATION.matcher(declarations + " " + refusedDeclarations).results().forEach(match -> {
            List<String> names = List.of(match.group(1).split("\\|", -1));
            Declared option = new Declared(
                    names.get(0),
                    match.group(2).matches("[=+]"),
                    match.group(2).matches("[=?+]"),
                    match.group(2).equals("+"),
                    match.group(2).equals("*"));
            names.forEach(name -> byName.put((name.length() == 1 ? "-" : "--") + name, option));
        });
    }

    private OptionSyntax(OptionSyntax declared, Map<String, String> keptAbbreviations) {
        this.byName.putAll(declared.byName);
        this.refused = declared.refused;
        this.keptAbbreviations = keptAbbreviations;
    }

    /**
     * Returns this syntax with abbreviations that keep their meaning although options were added that begin alike.
     *
     * @param abbreviations are words such as {@code j[obs] u[ser]}, which also stands for {@code jo} and {@code job}
     */
    public OptionSyntax keeping(String abbreviations) {
        return new OptionSyntax(
                this,
                ABBREVIATION
                        .matcher(abbreviations)
                        .results()
                        .collect(Collectors.toUnmodifiableMap(
                                match -> "--" + match.group(1) + match.group(2), match -> "--" + match.group(1))));
    }

    /** Returns the long names with their dashes, aliases included. */
    public List<String> longNames() {
        return byName.keySet().stream().filter(name -> name.startsWith("--")).toList();
    }

    public boolean declares(String name) {
        return byName.containsKey("--" + name);
    }

    /** Returns whether the option is declared, and takes no value. */
    public boolean isFlag(String name) {
        Declared option = byName.get("--" + name);
        return option != null && !option.takesValue() && !option.counts();
    }

    /** Returns forms such as {@code -N|--nodes=VALUE}, without the options that are refused. An optional value gives two. */
    private List<String> forms() {
        Map<Declared, String> letters = new HashMap<>();
        byName.forEach((spelling, option) ->
                letters.merge(option, spelling.length() == 2 ? spelling + "|" : "", String::concat));
        return letters.keySet().stream()
                .filter(option -> !refused.contains("--" + option.name())
                        && !option.name().startsWith("surestate-"))
                .sorted(Comparator.comparing(Declared::name))
                .flatMap(option -> Stream.of("", "=VALUE")
                        .filter(value -> value.isEmpty() ? !option.needsValue() : option.takesValue())
                        .map(value -> letters.get(option) + "--" + option.name() + value))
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
        SlurmOptions options = new SlurmOptions();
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
        Declared option = find(parts[0], where);
        if (parts.length == 2 && !option.takesValue()) {
            throw Values.bad(where + parts[0], parts[1], "no value");
        }
        set(option, parts.length == 2 ? parts[1] : nextValue(option, rest, where), where, options);
    }

    private void readShort(String word, Deque<String> rest, String where, SlurmOptions options) {
        for (int at = 1; at < word.length(); at++) {
            Declared option = find("-" + word.charAt(at), where);
            if (option.takesValue() && at + 1 < word.length()) {
                set(option, word.substring(at + 1), where, options);
                return;
            }
            set(option, nextValue(option, rest, where), where, options);
        }
    }

    private static void set(Declared option, String value, String where, SlurmOptions options) {
        if (option.counts()) {
            options.put(
                    option.name(), Integer.toString(options.count(option.name()).orElse(0) + 1), where);
            return;
        }
        String earlier = options.get(option.name())
                .filter(list -> option.addsUp())
                .map(list -> list + ",")
                .orElse("");
        options.put(option.name(), earlier + value, where);
    }

    private static String nextValue(Declared option, Deque<String> rest, String where) {
        if (option.needsValue() && rest.isEmpty()) {
            throw CliException.usage(where + "--" + option.name() + ": no value (expected: one)");
        }
        return option.needsValue() ? rest.remove() : "";
    }

    private Declared find(String typed, String where) {
        Declared exact = byName.get(typed);
        if (exact != null) {
            return exact;
        }
        if (where.isEmpty() && typed.matches("--usage|--help")) {
            throw new UsageRequested(forms(), typed.equals("--help"));
        }
        List<Declared> matches = byName.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(typed))
                .map(Map.Entry::getValue)
                .distinct()
                .toList();
        if (matches.size() == 1) {
            return matches.get(0);
        }
        Optional<Declared> kept = keptAbbreviations.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(typed) && typed.startsWith(entry.getValue()))
                .flatMap(entry -> Stream.ofNullable(byName.get(entry.getKey())))
                .findFirst();
        if (kept.isPresent()) {
            return kept.get();
        }
        List<String> usable = matches.stream()
                .map(match -> "--" + match.name())
                .filter(name -> !refused.contains(name))
                .toList();
        if (!usable.isEmpty()) {
            throw CliException.usage(where + typed + ": ambiguous (expected: " + String.join(", ", usable) + ")");
        }
        throw CliException.usage(where + typed + ": unknown option ("
                + NearestKey.within(typed.length() / 3, typed, byName.keySet())
                        .filter(nearest -> !refused.contains(nearest))
                        .map(nearest -> "did you mean " + nearest + "?")
                        .orElse("expected: one that --help lists")
                + ")");
    }
}
