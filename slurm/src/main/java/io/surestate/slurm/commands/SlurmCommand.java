package io.surestate.slurm.commands;

import com.google.common.base.Suppliers;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.slurm.format.SlurmJson;
import io.surestate.slurm.format.SlurmTimes;
import io.surestate.slurm.options.UsageRequested;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** This is the base class of Slurm's commands, which parse their own arguments: to them {@code -h} means no header. */
abstract class SlurmCommand implements Callable<Integer> {

    final CliContext context;
    final Connection connection;
    private final Supplier<SlurmTimes> times;

    @Parameters(
            paramLabel = "ARGUMENT",
            description = "As for Slurm's command. The options of ssctl go before the word slurm.")
    private List<String> arguments = List.of();

    SlurmCommand(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
        this.times = Suppliers.memoize(() -> SlurmTimes.of(context));
    }

    final SlurmTimes times() {
        return times.get();
    }

    /** Prints the version of Slurm, because programs choose by it what they call. */
    final int printVersion() {
        context.out().println("slurm " + SlurmJson.RELEASE);
        return ExitCode.DONE;
    }

    final void setArguments(List<String> words) {
        arguments = words;
    }

    /** Keeps the arguments from picocli. */
    static final class RawArguments implements CommandLine.IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli passes a Stack.
        public boolean preprocess(
                Stack<String> words, CommandSpec command, CommandLine.Model.ArgSpec none, Map<String, Object> info) {
            if (!words.isEmpty()) {
                words.push("--");
            }
            return false;
        }
    }

    @Override
    public final Integer call() {
        if (arguments.equals(List.of("--version")) || arguments.equals(List.of("-V"))) {
            return printVersion();
        }
        try {
            return run(arguments);
        } catch (UsageRequested request) {
            String name = getClass().getSimpleName().toLowerCase(Locale.ROOT);
            context.out()
                    .print((request.asksForHelp()
                                    ? SlurmHelp.help(name, description(), List.of(about().footer()), request.options())
                                    : SlurmHelp.usage(name, request.options()))
                            + "\n");
            return ExitCode.DONE;
        }
    }

    /** Returns the command as picocli needs it, with the whole description. */
    final CommandSpec spec() {
        CommandSpec spec = CommandSpec.forAnnotatedObject(this);
        spec.usageMessage().description(description().toArray(String[]::new));
        return spec;
    }

    private CommandLine.Command about() {
        return getClass().getAnnotation(CommandLine.Command.class);
    }

    private List<String> description() {
        return Stream.concat(Stream.of(about().description()), describeOptions().stream())
                .toList();
    }

    /** Returns the last lines of the description, which name the main options. */
    abstract List<String> describeOptions();

    abstract int run(List<String> words);
}
