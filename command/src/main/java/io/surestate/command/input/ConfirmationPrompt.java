package io.surestate.command.input;

import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Prompts for confirmation before an irreversible action. Not thread-safe. */
public final class ConfirmationPrompt {
    private static final int ANSWER_BYTES_MAX = 4_096;

    private final CliContext context;

    public ConfirmationPrompt(CliContext context) {
        this.context = context;
    }

    /**
     * Returns only if the user types exactly {@code word}.
     *
     * @param warning describes the consequences
     * @param option the flag that skips the prompt
     */
    public void require(String warning, String word, String option) {
        context.caller().requireOwnProcess();
        if (!context.interactive()) {
            throw CliException.usage(option + ": missing (expected: required without a terminal). " + warning);
        }
        context.err().println(warning);
        context.err().print("Type " + word + " to continue: ");
        context.err().flush();
        if (!answer().equals(word)) {
            throw CliException.refused("NOT_CONFIRMED: nothing was changed");
        }
    }

    private String answer() {
        byte[] line = new byte[ANSWER_BYTES_MAX];
        int length = 0;
        try {
            int next = context.in().read();
            while (next >= 0 && next != '\n' && length < line.length) {
                line[length++] = (byte) next;
                next = context.in().read();
            }
        } catch (IOException gone) {
            return "";
        }
        return new String(line, 0, length, StandardCharsets.UTF_8).strip();
    }
}
