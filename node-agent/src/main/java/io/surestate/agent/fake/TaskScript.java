package io.surestate.agent.fake;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnvVar;
import java.util.OptionalInt;

/** How virtual tasks behave. */
public interface TaskScript {
    /**
     * One task's life.
     *
     * @param millis from start to its own end
     * @param exitCode then
     * @param stopMillis from a stop signal to its end, unless the grace is shorter
     * @param deviceUsePercent 0 to 100; empty = nothing of the task is measured
     */
    record Run(long millis, int exitCode, long stopMillis, OptionalInt deviceUsePercent) {
        public Run(long millis, int exitCode, long stopMillis) {
            this(millis, exitCode, stopMillis, OptionalInt.empty());
        }
    }

    Run run(DesiredTask task);

    /** As the job's environment says: {@code FAKE_RUN_MILLIS} (default 30,000), {@code FAKE_EXIT_CODE} (0) and {@code FAKE_DEVICE_USE} (80). */
    static TaskScript fromEnvironment() {
        return task -> new Run(
                number(task, "FAKE_RUN_MILLIS", 30_000),
                (int) number(task, "FAKE_EXIT_CODE", 0),
                0,
                OptionalInt.of((int) Math.min(100, number(task, "FAKE_DEVICE_USE", 80))));
    }

    /** Returns the number in a variable of the task, if it has one. */
    static long number(DesiredTask task, String name, long otherwise) {
        String text = task.getGroup().getEnvList().stream()
                .filter(variable -> variable.getName().equals(name))
                .map(EnvVar::getValue)
                .findFirst()
                .orElse("");
        try {
            return text.isEmpty() ? otherwise : Math.max(0, Long.parseLong(text));
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }
}
