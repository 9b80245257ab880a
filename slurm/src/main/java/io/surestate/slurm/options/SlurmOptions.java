package io.surestate.slurm.options;

import io.surestate.api.Text;
import io.surestate.api.limits.NodeLimits;
import io.surestate.command.Caller;
import io.surestate.command.CliException;
import io.surestate.command.FileStatus;
import io.surestate.command.input.Values;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Holds the parsed options of a Slurm command, by long name, and its operands. The last value wins. Not thread-safe. */
public final class SlurmOptions {
    private static final int HOST_FILE_BYTES_MAX = 1 << 20;
    private static final int HOSTS_MAX = 1_000_000;
    /** This matches an item of a host list, which a comma within brackets does not end. */
    private static final Pattern HOST_ITEM = Pattern.compile("(?:[^,\\s\\[]++|\\[[^]]*+]?)++");
    /** Each of these options replaces the others of its set. */
    private static final List<Set<String>> ALTERNATIVES = List.of(
            Set.of("mem", "mem-per-cpu", "mem-per-gpu"),
            Set.of("requeue", "no-requeue"),
            Set.of("container-mount-home", "no-container-mount-home"),
            Set.of("container-remap-root", "no-container-remap-root"),
            Set.of("container-entrypoint", "no-container-entrypoint"),
            Set.of("container-writable", "container-readonly"),
            Set.of("cpus-per-task", "cpus-per-gpu"),
            Set.of("user", "me", "allusers"),
            Set.of("format", "Format"),
            Set.of("parsable", "parsable2"));

    private final Map<String, Given> values = new LinkedHashMap<>();
    private final List<String> operands = new ArrayList<>();

    private final List<String> conflicts = new ArrayList<>();
    private final List<SlurmOptions> laterComponents = new ArrayList<>();
    private Optional<Caller> files = Optional.empty();

    private record Given(String value, String where) {}

    public void put(String name, String value) {
        put(name, value, "");
    }

    public void put(String name, String value, String where) {
        for (Set<String> alternatives : ALTERNATIVES) {
            for (String other : alternatives) {
                if (alternatives.contains(name) && !other.equals(name) && values.remove(other) != null) {
                    conflicts.add("--" + other + " is ignored, because --" + name + " excludes it");
                }
            }
        }
        values.put(name, new Given(value, where));
    }

    /**
     * Takes the options that were not given, in any form, from the environment.
     *
     * @param optionsByVariable maps, for example, {@code SQUEUE_STATES} to {@code state}
     */
    public void addDefaults(Map<String, String> environment, Map<String, String> optionsByVariable) {
        new TreeMap<>(optionsByVariable).forEach((variable, name) -> {
            boolean given = has(name)
                    || ALTERNATIVES.stream()
                            .filter(set -> set.contains(name))
                            .flatMap(Set::stream)
                            .anyMatch(this::has);
            if (!given && environment.containsKey(variable)) {
                put(name, environment.get(variable), variable + ": ");
            }
        });
    }

    public void putAll(SlurmOptions later) {
        files = files.or(() -> later.files);
        conflicts.addAll(later.conflicts);
        later.values.forEach((name, given) -> put(name, given.value(), given.where()));
    }

    /** Returns a warning for each option that one of its alternatives replaced. */
    public List<String> conflicts() {
        return List.copyOf(conflicts);
    }

    public void remove(String name) {
        values.remove(name);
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

    public List<String> names() {
        return List.copyOf(values.keySet());
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    public Optional<String> get(String name) {
        return get(name, (option, value) -> value);
    }

    /** Parses a value; the parser gets the option's name with its file and line, for messages. */
    public <T> Optional<T> get(String name, BiFunction<String, String, T> parser) {
        return Optional.ofNullable(values.get(name)).map(given -> {
            try {
                return parser.apply(given.where() + "--" + name, given.value());
            } catch (CliException bad) {
                throw bad.inSlurm("Invalid --" + name + " specification");
            }
        });
    }

    /** Throws a usage error if the option is given. */
    public void refuse(String name, String expected) {
        Given given = values.get(name);
        if (given != null) {
            throw Values.bad(given.where() + "--" + name, given.value(), expected);
        }
    }

    /** Returns the option's value, which must be a positive number. */
    public Optional<Integer> count(String name) {
        return get(name, (option, value) -> Values.count(option, value, 1));
    }

    public List<String> list(String name) {
        return Values.list(get(name).orElse(""));
    }

    /** As in Slurm, a value with a slash names a file of hosts. */
    public List<String> hosts(String name) {
        return hostsInOrder(name).stream().distinct().toList();
    }

    /** Returns the hosts as {@link #hosts} does, but with repetitions, for which {@code HOST*COUNT} is short. */
    public List<String> hostsInOrder(String name) {
        return get(name, (option, text) -> repeated(option, text.contains("/") ? hostFile(option, text) : text))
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
