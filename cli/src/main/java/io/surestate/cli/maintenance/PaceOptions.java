package io.surestate.cli.maintenance;

import com.google.common.math.LongMath;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.MaintenanceLimits;
import io.surestate.api.v1.Maintenance;
import io.surestate.cli.queue.StartTime;
import io.surestate.command.CliException;
import io.surestate.command.input.Durations;
import java.time.ZoneOffset;
import java.util.Optional;
import picocli.CommandLine.Option;

/** These options say how fast a maintenance proceeds. They can be given again when it is resumed. */
final class PaceOptions {
    @Option(
            names = "--max-unavailable",
            paramLabel = "N",
            description = "How many batches may be emptying or under repair at a time. Default: 1.")
    private Optional<Integer> maxUnavailable = Optional.empty();

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            description =
                    "Requeue running jobs if that is necessary to finish by then. A duration such as 3d, a time such as"
                            + " 2031-01-31T22:00 in UTC, or none. Default: none.")
    private Optional<String> deadline = Optional.empty();

    @Option(
            names = "--move-jobs",
            negatable = true,
            description =
                    "Move the jobs that have a checkpoint signal or save their state, instead of waiting for them.")
    private Optional<Boolean> moveJobs = Optional.empty();

    @Option(
            names = "--repair-timeout",
            paramLabel = "DURATION",
            description = "How long the repair of a batch may take. Default: 2h.")
    private Optional<String> repairTimeout = Optional.empty();

    @Option(
            names = "--stable-after",
            paramLabel = "DURATION",
            description = "How long a repaired batch must stay healthy before it returns. Default: 30s.")
    private Optional<String> stableAfter = Optional.empty();

    /** Sets what was given. A duration in {@code --deadline} counts from this time. */
    void applyTo(Maintenance.Builder maintenance, long nowMillis) {
        maxUnavailable.ifPresent(count -> {
            Ranges.problem("--max-unavailable", count, 1, MaintenanceLimits.UNAVAILABLE_MAX)
                    .ifPresent(problem -> {
                        throw CliException.usage(problem);
                    });
            maintenance.setMaxUnavailable(count);
        });
        deadline.map(String::strip).ifPresent(text -> maintenance.setDeadlineMillis(deadline(text, nowMillis)));
        moveJobs.ifPresent(maintenance::setMoveJobs);
        repairTimeout.ifPresent(text -> maintenance.setTimeoutMillis(positive("--repair-timeout", text)));
        stableAfter.ifPresent(text -> maintenance.setStableAfterMillis(positive("--stable-after", text)));
    }

    private static long deadline(String text, long nowMillis) {
        if (text.equalsIgnoreCase("none")) {
            return 0;
        }
        if (text.matches("(?s).*\\s\\p{Alpha}.*|\\p{Alpha}.*")) {
            throw CliException.usage(Names.message(
                    "--deadline", text, "a duration such as 3d, a time such as 2031-01-31T22:00, or none"));
        }
        return text.matches("\\d{4}-.*")
                ? StartTime.millis("--deadline", text, ZoneOffset.UTC)
                : LongMath.saturatedAdd(nowMillis, positive("--deadline", text));
    }

    /** The server would take 0 for the default. */
    private static long positive(String option, String text) {
        long millis = Durations.of(option, text).toMillis();
        if (millis <= 0) {
            throw CliException.usage(Names.message(option, text, "a duration above zero, such as 30s"));
        }
        return millis;
    }
}
