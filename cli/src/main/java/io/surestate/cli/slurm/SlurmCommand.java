package io.surestate.cli.slurm;

import io.surestate.cli.CliContext;
import io.surestate.cli.ExitCode;
import io.surestate.cli.Version;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.slurm.batch.UsageRequested;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** Base class of Slurm's commands, which parse their own arguments: to them {@code -h} means no header. */
public abstract class SlurmCommand implements Callable<Integer> {
    private static final Map<String, String> OPERANDS = Map.of(
            "srun", " executable [arguments...]",
            "sbatch", " [script [arguments...]]",
            "salloc", " [command [arguments...]]",
            "scancel", " [job[.step]...]",
            "scontrol", " [command]",
            "sacctmgr", " show entity [conditions...]",
            "seff", " job");

    final CliContext context;
    final Connection connection;

    @Parameters(
            paramLabel = "ARGUMENT",
            description = "As for Slurm's command. The options of ssctl go before the word slurm.")
    private List<String> arguments = List.of();

    SlurmCommand(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    /** The commands by name. */
    public static Map<String, Supplier<Object>> all(CliContext context, Connection connection) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("sbatch", () -> new Sbatch(context, connection));
        commands.put("srun", () -> new Srun(context, connection));
        commands.put("salloc", () -> new Salloc(context, connection));
        commands.put("squeue", () -> new Squeue(context, connection));
        commands.put("sacct", () -> new Sacct(context, connection));
        commands.put("scancel", () -> new Scancel(context, connection));
        commands.put("sinfo", () -> new Sinfo(context, connection));
        commands.put("scontrol", () -> new Scontrol(context, connection));
        commands.put("sacctmgr", () -> new Sacctmgr(context, connection));
        commands.put("sshare", () -> new Sshare(context, connection));
        commands.put("sstat", () -> new Sstat(context, connection));
        commands.put("seff", () -> new Seff(context, connection));
        return commands;
    }

    /**
     * The command of a line such as {@code slurm squeue -h}, if picocli would only pass on its arguments. Building a command
     * line with that library takes nearly as long as such a command.
     */
    public static Optional<SlurmCommand> plain(CliContext context, Connection connection, List<String> words) {
        if (words.size() < 2 || !words.get(0).equals("slurm")) {
            return Optional.empty();
        }
        List<String> rest = words.subList(2, words.size());
        if (rest.indexOf("--help") == 0 || rest.stream().anyMatch(word -> word.startsWith("@"))) {
            return Optional.empty();
        }
        return Optional.ofNullable(all(context, connection).get(words.get(1))).map(maker -> {
            SlurmCommand command = (SlurmCommand) maker.get();
            command.arguments = rest;
            return command;
        });
    }

    /** Keeps everything but a leading {@code --help} from picocli. */
    static final class RawArguments implements CommandLine.IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli passes a Stack.
        public boolean preprocess(
                Stack<String> words, CommandSpec command, CommandLine.Model.ArgSpec none, Map<String, Object> info) {
            if (!words.isEmpty() && !words.peek().equals("--help")) {
                words.push("--");
            }
            return false;
        }
    }

    @Override
    public final Integer call() {
        if (arguments.equals(List.of("--version")) || arguments.equals(List.of("-V"))) {
            return new Version(context).call();
        }
        try {
            return run(arguments);
        } catch (UsageRequested options) {
            String name = getClass().getSimpleName().toLowerCase(Locale.ROOT);
            context.out()
                    .println(folded("Usage: " + name + " " + options.getMessage() + OPERANDS.getOrDefault(name, "")));
            return ExitCode.DONE;
        }
    }

    private static String folded(String text) {
        return text.replaceAll("(.{1,90})(?: |$)", "$1\n    ").stripTrailing();
    }

    abstract int run(List<String> words);
}
