package io.surestate.testkit.compat;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** What a program takes on its command line: a line for each command, flag, word and number of arguments. */
final class CommandOffer {
    /** Of commands that take more, each number up to this is listed. */
    private static final int ARGUMENTS_COUNTED = 3;

    private CommandOffer() {}

    /** Adds a program and all its commands. */
    static void add(String name, CommandSpec program, Offer offer) {
        add(name, program, false, offer);
    }

    private static void add(String path, CommandSpec command, boolean above, Offer offer) {
        boolean hidden = above || command.usageMessage().hidden();
        offer.add(path, hidden);
        command.options().stream()
                .filter(option -> !option.inherited())
                .forEach(option -> option(path, option, hidden || option.hidden(), offer));
        if (command.subcommands().isEmpty() || command.userObject() instanceof Callable) {
            arguments(path, command.positionalParameters(), hidden, offer);
        }
        subcommands(command).forEach((name, sub) -> {
            // Under its alias a command is there, but only its name is shown.
            boolean alias = !name.equals(sub.getCommandSpec().name());
            add(path + " " + name, sub.getCommandSpec(), hidden || alias, offer);
        });
    }

    /** What callers must give with each command: callers of the release give no more. */
    static void addRequirements(String path, CommandSpec command, Offer offer) {
        offer.add(path + ":");
        command.options().stream()
                .filter(OptionSpec::required)
                .forEach(option -> offer.add(path + ": " + option.longestName()));
        subcommands(command).forEach((name, sub) -> addRequirements(path + " " + name, sub.getCommandSpec(), offer));
    }

    private static Map<String, CommandLine> subcommands(CommandSpec command) {
        return new TreeMap<>(command.subcommands());
    }

    private static void option(String path, OptionSpec option, boolean hidden, Offer offer) {
        for (String name : option.names()) {
            String flag = path + " " + name;
            if (option.arity().min() == 0) {
                offer.add(flag, hidden);
            }
            if (option.arity().max() > 0) {
                words(option).forEach(word -> offer.add(flag + " " + word, hidden));
            }
            if (option.isMultiValue()) {
                offer.add(flag + " more than once", hidden);
            }
        }
    }

    private static List<String> words(ArgSpec value) {
        // An option that takes a list of constants also takes each alone.
        Stream<String> constants = Stream.of(value.auxiliaryTypes())
                .filter(Class::isEnum)
                .flatMap(type -> Arrays.stream(type.getEnumConstants()))
                .map(word -> String.valueOf(word).toLowerCase(Locale.ROOT));
        Stream<String> others = Stream.concat(
                Stream.of("VALUE"),
                Stream.ofNullable(value.completionCandidates())
                        .flatMap(words -> StreamSupport.stream(words.spliterator(), false)));
        return (value.type().isEnum() ? constants : Stream.concat(constants, others))
                .distinct()
                .toList();
    }

    private static void arguments(String path, List<PositionalParamSpec> parameters, boolean hidden, Offer offer) {
        int min = parameters.stream()
                .mapToInt(parameter -> parameter.arity().min())
                .sum();
        int max = parameters.stream()
                .mapToInt(parameter -> Math.min(parameter.arity().max(), ARGUMENTS_COUNTED + 1))
                .sum();
        if (max > ARGUMENTS_COUNTED) {
            offer.add(path + " with more arguments", hidden);
        }
        for (int count = min; count <= Math.min(max, ARGUMENTS_COUNTED); count++) {
            offer.add(path + " with " + count + (count == 1 ? " argument" : " arguments"), hidden);
        }
    }
}
