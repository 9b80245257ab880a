package io.surestate.slurm.format;

import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/** Asks on the terminal, for the interactive modes of scontrol and scancel. Not thread-safe. */
public final class Prompt {
    private static final int LINE_BYTES_MAX = 1 << 16;

    private final CliContext context;

    public Prompt(CliContext context) {
        context.caller().requireOwnProcess();
        this.context = context;
    }

    /** Prints the question and returns the next line, or empty at the end of the input. */
    public Optional<String> ask(String question) {
        context.out().print(question);
        context.out().flush();
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            for (int next = context.in().read();
                    next != '\n';
                    next = context.in().read()) {
                if (next < 0) {
                    return Optional.of(line.toString(StandardCharsets.UTF_8)).filter(text -> !text.isEmpty());
                }
                if (line.size() == LINE_BYTES_MAX) {
                    throw CliException.usage("line: too long (expected: at most " + LINE_BYTES_MAX + " bytes)");
                }
                line.write(next);
            }
        } catch (IOException closed) {
            return Optional.empty();
        }
        return Optional.of(line.toString(StandardCharsets.UTF_8));
    }

    /** Asks until the answer is yes or no. The end of the input is no. */
    public boolean confirms(String question) {
        String answer;
        do {
            answer = ask(question + " [y/n]? ").orElse("n").strip().toLowerCase(Locale.ROOT);
        } while (!answer.startsWith("y") && !answer.startsWith("n"));
        return answer.startsWith("y");
    }
}
