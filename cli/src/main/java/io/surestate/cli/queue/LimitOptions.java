package io.surestate.cli.queue;

import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.command.CliException;
import io.surestate.command.input.Durations;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options of {@code ssctl tenant create} and {@code set} for a tenant's limits. */
final class LimitOptions {
    private static final String INHERIT = "inherit";
    private static final String UNLIMITED = "unlimited";

    @Option(
            names = "--max-pending-jobs",
            paramLabel = "N",
            description =
                    "Jobs that may be pending at once, counting each element of an array. Each limit also takes unlimited, or inherit for that of the parent or the cluster's settings.")
    private Optional<String> pendingJobs = Optional.empty();

    @Option(
            names = "--max-pending-tasks",
            paramLabel = "N",
            description = "Tasks that its pending jobs may have together.")
    private Optional<String> pendingTasks = Optional.empty();

    @Option(
            names = "--max-priority",
            paramLabel = "N",
            description =
                    "The highest priority of its jobs, 0 to 1000. Without it, only admins and operators on login hosts may exceed 0.")
    private Optional<String> priority = Optional.empty();

    @Option(
            names = "--default-time",
            paramLabel = "DURATION",
            description = "The time limit of jobs that state none, such as 4h.")
    private Optional<String> defaultTime = Optional.empty();

    @Option(
            names = "--max-time",
            paramLabel = "DURATION",
            description = "The longest time limit of its jobs, such as 2d.")
    private Optional<String> maxTime = Optional.empty();

    @Option(
            names = "--max-stop-grace",
            paramLabel = "DURATION",
            description = "The longest time between SIGTERM and SIGKILL for its jobs, up to 1h. Without it, 2m.")
    private Optional<String> maxStopGrace = Optional.empty();

    @Option(
            names = "--max-checkpoint-grace",
            paramLabel = "DURATION",
            description = "The longest wait for a checkpoint before a planned stop of its jobs, up to 10m.")
    private Optional<String> maxCheckpointGrace = Optional.empty();

    void addTo(TenantUpdate.Builder update) {
        int most = SchedulingLimits.PENDING_LIMIT_MAX;
        set(update, "max_pending_jobs", pendingJobs, text -> count("--max-pending-jobs", text, most));
        set(update, "max_pending_tasks", pendingTasks, text -> count("--max-pending-tasks", text, most));
        set(update, "max_priority", priority, text -> count("--max-priority", text, JobLimits.PRIORITY_ABSOLUTE_MAX));
        set(update, "default_time_limit_millis", defaultTime, text -> millis("--default-time", text));
        set(update, "max_time_limit_millis", maxTime, text -> millis("--max-time", text));
        set(update, "max_stop_grace_millis", maxStopGrace, text -> millis("--max-stop-grace", text));
        set(update, "max_checkpoint_grace_millis", maxCheckpointGrace, text -> millis("--max-checkpoint-grace", text));
    }

    private static void set(
            TenantUpdate.Builder update, String field, Optional<String> typed, Function<String, Object> parse) {
        typed.ifPresent(text -> {
            if (text.equalsIgnoreCase(INHERIT)) {
                update.addInheritedLimits(field);
            } else {
                update.getLimitsBuilder()
                        .setField(TenantLimits.getDescriptor().findFieldByName(field), parse.apply(text));
            }
        });
    }

    private static int count(String option, String text, int max) {
        if (text.equalsIgnoreCase(UNLIMITED)) {
            return max;
        }
        if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > max) {
            throw CliException.usage(Names.message(option, text, "0 to " + max + ", " + UNLIMITED + " or " + INHERIT));
        }
        return Integer.parseInt(text);
    }

    private static long millis(String option, String text) {
        if (text.equalsIgnoreCase(UNLIMITED)) {
            return 0;
        }
        long millis = Durations.of(option, text).toMillis();
        if (millis == 0) {
            throw CliException.usage(Names.message(option, text, "at least 1s, " + UNLIMITED + " or " + INHERIT));
        }
        return millis;
    }
}
