package io.surestate.cli;

import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Groups the subcommands for one noun. */
@Command(synopsisSubcommandLabel = "COMMAND")
final class CommandGroup implements Runnable, ParentCommand {
    private final String description;
    private final Map<String, Supplier<Object>> commands;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    CommandGroup(String description, Map<String, Supplier<Object>> commands) {
        this.description = description;
        this.commands = commands;
    }

    String description() {
        return description;
    }

    Map<String, Supplier<Object>> commands() {
        return commands;
    }

    @Override
    public Set<String> names() {
        return commands.keySet();
    }

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), missingCommand());
    }
}
