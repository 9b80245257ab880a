package io.surestate.slurm.options;

import java.util.ArrayList;
import java.util.List;

/**
 * Collects the options of some commands in the order of their declarations, which is also their order in the help. An alias of one
 * letter is a short option. Only the initializer of one class adds to a table.
 */
final class OptionTable {
    private final List<CommandName> commands;
    private final List<Option> options = new ArrayList<>();

    OptionTable(CommandName... commands) {
        this.commands = List.of(commands);
    }

    Option flag(String name, String... aliases) {
        return add(Argument.NONE, name, aliases);
    }

    Option counted(String name, String... aliases) {
        return add(Argument.COUNTED, name, aliases);
    }

    Option optional(String name, String... aliases) {
        return add(Argument.OPTIONAL, name, aliases);
    }

    Option value(String name, String... aliases) {
        return add(Argument.REQUIRED, name, aliases);
    }

    Option list(String name, String... aliases) {
        return add(Argument.LIST, name, aliases);
    }

    Option scriptList(String name, String... aliases) {
        return add(Argument.SCRIPT_LIST, name, aliases);
    }

    /** Declares an option that the command's code sets, and that the parser does not know. */
    Option internal(String name) {
        return add(new Option(name, Argument.OPTIONAL, List.of(), commands).hidden());
    }

    private Option add(Argument argument, String name, String... aliases) {
        List<String> spellings = new ArrayList<>(List.of("--" + name));
        for (String alias : aliases) {
            spellings.add((alias.length() == 1 ? "-" : "--") + alias);
        }
        return add(new Option(name, argument, List.copyOf(spellings), commands));
    }

    private Option add(Option option) {
        options.add(option);
        return option;
    }

    /** Returns the syntax of a command, with the options that are declared so far. */
    OptionSyntax syntax(CommandName command) {
        return new OptionSyntax(
                command,
                options.stream().filter(option -> option.belongsTo(command)).toList());
    }
}
