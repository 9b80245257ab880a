package io.surestate.slurm.options;

import io.surestate.api.limits.NodeLimits;
import io.surestate.command.Caller;
import io.surestate.command.CliException;
import io.surestate.command.FileStatus;
import io.surestate.command.input.Values;
import io.surestate.manifest.Text;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HostList;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Holds the parsed options of a Slurm command, and its operands. The last value wins. It is a bug to name an option that the command
 * does not declare, so each method then throws {@link IllegalArgumentException}. Not thread-safe.
 */
public final class SlurmOptions {
    private static final int HOST_FILE_BYTES_MAX = 1 << 20;
    private static final int HOSTS_MAX = 1_000_000;
    /** This matches an item of a host list, which a comma within brackets does not end. */
    private static final Pattern HOST_ITEM = Pattern.compile("(?:[^,\\s\\[]++|\\[[^]]*+]?)++");

    private final OptionSyntax syntax;
    private final Map<Option, Given> values = new LinkedHashMap<>();
    private final List<String> operands = new ArrayList<>();

    private final List<String> conflicts = new ArrayList<>();
    private final List<SlurmOptions> laterComponents = new ArrayList<>();
    private Optional<Caller> files = Optional.empty();

    private record Given(String value, String where) {}

    /** Creates an empty command line. */
    public SlurmOptions(OptionSyntax syntax) {
        this.syntax = syntax;
    }

    public OptionSyntax syntax() {
        return syntax;
    }

    public void put(Option option, String value) {
        put(option, value, "");
    }

    public void put(Option option, String value, String where) {
        for (Option other : syntax.require(option).alternatives()) {
            if (values.remove(other) != null) {
                conflicts.add("--" + other + " is ignored, because --" + option + " excludes it");
            }
        }
        values.put(option, new Given(value, where));
    }

    void append(Option list, String items, String where) {
        put(list, get(list).map(earlier -> earlier + ",").orElse("") + items, where);
    }

    /** Takes the options that were not given, in any form, from their variables of this scope, in alphabetical order. */
    public void addDefaults(Map<String, String> environment, VariableScope scope) {
        new TreeMap<>(syntax.variables(scope)).forEach((variable, option) -> {
            if (environment.containsKey(variable) && !hasInAnyForm(option)) {
                put(option, environment.get(variable), variable + ": ");
            }
        });
    }

    /** Returns whether the option is given, or one that excludes it. */
    public boolean hasInAnyForm(Option option) {
        return has(option) || option.alternatives().stream().anyMatch(values::containsKey);
    }

    public void putAll(SlurmOptions later) {
        merge(later, option -> false);
    }

    /** A later line of a script replaces earlier values, as in Slurm, except for the lists that are declared to add up. */
    public void addLine(SlurmOptions line) {
        merge(
                line,
                option -> option.argument() == Argument.SCRIPT_LIST
                        && !get(option).orElse("").isEmpty());
    }

    private void merge(SlurmOptions later, Predicate<Option> addsUp) {
        files = files.or(() -> later.files);
        conflicts.addAll(later.conflicts);
        later.values.forEach((option, given) -> {
            if (addsUp.test(option)) {
                append(option, given.value(), given.where());
            } else {
                put(option, given.value(), given.where());
            }
        });
    }

    /** Returns a warning for each option that one of its alternatives replaced. */
    public List<String> conflicts() {
        return List.copyOf(conflicts);
    }

    public void remove(Option option) {
        values.remove(syntax.require(option));
    }

    public void addOperand(String word) {
        operands.add(word);
    }

    public void clearOperands() {
        operands.clear();
    }

    public void addComponent(SlurmOptions component) {
        laterComponents.add(component);
    }

    /** Returns these options, and then those of each further component of a heterogeneous job or step. */
    public List<SlurmOptions> components() {
        return Stream.concat(Stream.of(this), laterComponents.stream()).toList();
    }

    public List<String> operands() {
        return List.copyOf(operands);
    }

    public void requireNoOperands() {
        if (!operands.isEmpty()) {
            throw Values.bad("argument", operands.get(0), "only options");
        }
    }

    /** Returns the options that have a value, in the order in which they got it. */
    public List<Option> given() {
        return List.copyOf(values.keySet());
    }

    public boolean has(OptionKey key) {
        return syntax.resolve(key).filter(values::containsKey).isPresent();
    }

    public Optional<String> get(OptionKey key) {
        return get(key, (option, value) -> value);
    }

    /** Parses a value; the parser gets the option's name with its file and line, for messages. */
    public <T> Optional<T> get(OptionKey key, BiFunction<String, String, T> parser) {
        return syntax.resolve(key)
                .flatMap(option -> Optional.ofNullable(values.get(option)).map(given -> {
                    try {
                        return parser.apply(given.where() + "--" + option, given.value());
                    } catch (CliException bad) {
                        throw bad.inSlurm("Invalid --" + option + " specification");
                    }
                }));
    }

    /** Throws a usage error if the option is given. */
    public void refuse(OptionKey key, String expected) {
        syntax.resolve(key).ifPresent(option -> {
            Given given = values.get(option);
            if (given != null) {
                throw Values.bad(given.where() + "--" + option, given.value(), expected);
            }
        });
    }

    /** Returns the option's value, which must be a positive number. */
    public Optional<Integer> count(OptionKey key) {
        return get(key, (option, value) -> Values.count(option, value, 1));
    }

    public List<String> list(OptionKey key) {
        return Values.list(get(key).orElse(""));
    }

    /** As in Slurm, a value with a slash names a file of hosts. */
    public List<String> hosts(OptionKey key) {
        return hostsInOrder(key).stream().distinct().toList();
    }

    /** Returns the hosts as {@link #hosts} does, but with repetitions, for which {@code HOST*COUNT} is short. */
    public List<String> hostsInOrder(OptionKey key) {
        return get(key, (option, text) -> repeated(option, text.contains("/") ? hostFile(option, text) : text))
                .orElse(List.of());
    }

    private static List<String> repeated(String option, String text) {
        List<String> hosts = new ArrayList<>();
        Matcher item = HOST_ITEM.matcher(text);
        while (item.find()) {
            String[] parts = item.group().split("\\*", 2);
            int copies = parts.length == 2 ? Values.count(option, parts[1], 1) : 1;
            for (String host : expandHosts(option, parts[0])) {
                if (hosts.size() + copies > HOSTS_MAX) {
                    throw Values.bad(option, text, "at most " + HOSTS_MAX + " entries");
                }
                hosts.addAll(Collections.nCopies(copies, host));
            }
        }
        return hosts;
    }

    /** Lets {@link #hosts} read files. */
    public SlurmOptions readingFilesOf(Caller caller) {
        files = Optional.of(caller);
        return this;
    }

    private String hostFile(String option, String name) {
        String expected = "a readable file of host names, of at most " + HOST_FILE_BYTES_MAX + " bytes";
        try {
            Path file = Path.of(name);
            Caller caller = files.filter(reader -> reader.status(file)
                            .filter(FileStatus::isRegularFile)
                            .isPresent())
                    .orElseThrow(() -> Values.bad(option, name, expected));
            byte[] bytes = caller.read(file, HOST_FILE_BYTES_MAX + 1);
            if (bytes.length > HOST_FILE_BYTES_MAX) {
                throw Values.bad(option, name, expected);
            }
            return Text.decode(bytes).replaceAll("#.*", "");
        } catch (IOException | InvalidPathException unreadable) {
            throw Values.bad(option, name, expected);
        }
    }

    /** Expands a host list such as {@code n[1-3],m7}. */
    public static List<String> expandHosts(String option, String text) {
        try {
            return text.isBlank()
                    ? List.of()
                    : HostList.expand(text.strip().replaceAll("[,\\s]+", ",").replaceAll(",$", ""));
        } catch (HardwareException malformed) {
            throw Values.bad(option, text, "at most " + NodeLimits.NODES_MAX + " names, such as node[01-16,20],login1");
        }
    }
}
