package io.surestate.slurm.control;

import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.slurm.format.Prompt;
import io.surestate.slurm.options.ScontrolOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Reads the commands of scontrol from standard input, if it is called without one. Single use. */
public final class ScontrolShell {
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*+\"|'[^']*+'|\\S)++");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*+)\"|'([^']*+)'");

    private final CliContext context;
    private final SlurmOptions options;

    public ScontrolShell(CliContext context, SlurmOptions options) {
        this.context = context;
        this.options = options;
    }

    /** Goes on after a command has failed, and then returns its exit code. */
    public int run(Consumer<List<String>> command) {
        Prompt prompt = new Prompt(context);
        int code = ExitCode.DONE;
        List<String> last = List.of();
        while (true) {
            String line = prompt.ask("scontrol: ").orElse("exit").strip();
            if (line.matches("(?i)exit|quit")) {
                return code;
            }
            if (line.isEmpty() || setsOption(line.toLowerCase(Locale.ROOT))) {
                continue;
            }
            last = line.equals("!!") ? last : words(line);
            try {
                command.accept(last);
            } catch (CliException failed) {
                context.err().print(failed.getMessage() + "\n");
                code = failed.exitCode();
            } catch (SurestateException failed) {
                context.err().print(failed.getMessage() + "\n");
                code = ExitCode.REFUSED;
            }
        }
    }

    private boolean setsOption(String word) {
        switch (word) {
            case "oneliner" -> options.put(ScontrolOption.ONELINER, "");
            case "details" -> options.put(ScontrolOption.DETAILS, "");
            case "verbose" -> options.put(ScontrolOption.VERBOSE, "");
            case "quiet" -> options.remove(ScontrolOption.VERBOSE);
            default -> {
                return false;
            }
        }
        return true;
    }

    private static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> QUOTED.matcher(word.group()).replaceAll("$1$2"))
                .toList();
    }
}
