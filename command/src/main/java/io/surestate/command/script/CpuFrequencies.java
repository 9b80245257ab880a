package io.surestate.command.script;

import io.surestate.api.CpuFrequency;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses Slurm's {@code --cpu-freq=p1[-p2][:governor]}, of which only the highest frequency counts. */
public final class CpuFrequencies {
    private static final String VALUE = "[0-9]{1,8}|low|medium|highm1|high";
    private static final Pattern FORM = Pattern.compile("(?i)(?:(?:" + VALUE + ")-)?(" + VALUE + ")(?::[a-z]+)?");

    private CpuFrequencies() {}

    /** Returns the value as a task's {@code cpuFrequency}, or empty if the text names no frequency that a processor could have. */
    public static Optional<String> ofSlurm(String text) {
        return Optional.of(FORM.matcher(text))
                .filter(Matcher::matches)
                .map(form -> form.group(1).toLowerCase(Locale.ROOT))
                .map(value -> value.matches("[0-9]+") ? value + "kHz" : value.replace("m1", ""))
                .filter(value -> CpuFrequency.problem("--cpu-freq", value).isEmpty());
    }
}
