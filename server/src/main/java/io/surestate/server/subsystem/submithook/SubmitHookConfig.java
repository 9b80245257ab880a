package io.surestate.server.subsystem.submithook;

import io.surestate.api.Names;
import io.surestate.api.Ranges;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The section {@code submitHook} of a server's configuration.
 *
 * @param program The absolute path of a program that may refuse or amend each submitted job; the same on all servers. Required.
 * @param timeLimit Of one run; 100ms to 10s. Default: {@code 2s}.
 * @param acceptOnFailure Accept the job unchanged if the program fails, hangs or gives no valid answer. Default:
 *     {@code false}, so the job is refused.
 * @param updates Which changes of a job's priority, time limit and classes it sees: {@code ALL}, {@code NONE}, or {@code RAISES} for
 *     those that ask for more or for another class. Default: {@code RAISES}.
 */
public record SubmitHookConfig(Path program, Duration timeLimit, boolean acceptOnFailure, Updates updates) {
    /** Lists the choices of which updates the hook sees. */
    public enum Updates {
        NONE,
        RAISES,
        ALL
    }

    public SubmitHookConfig(
            @Nullable Path program, @Nullable Duration timeLimit, boolean acceptOnFailure, @Nullable Updates updates) {
        if (program == null || !program.isAbsolute()) {
            throw new IllegalArgumentException(
                    Names.message("submitHook.program", program == null ? "" : program.toString(), "an absolute path"));
        }
        this.program = program;
        this.timeLimit = timeLimit == null ? Duration.ofSeconds(2) : timeLimit;
        this.acceptOnFailure = acceptOnFailure;
        this.updates = updates == null ? Updates.RAISES : updates;
        Ranges.durationProblem("submitHook.timeLimit", this.timeLimit.toMillis(), 100, 10_000)
                .ifPresent(problem -> {
                    throw new IllegalArgumentException(problem);
                });
    }
}
