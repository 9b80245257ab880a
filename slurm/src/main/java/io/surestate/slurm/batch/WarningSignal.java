package io.surestate.slurm.batch;

import io.surestate.api.Signals;
import io.surestate.api.v1.TimeLimitSignal;
import io.surestate.command.input.Values;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes Slurm's {@code --signal}, which warns of the time limit.
 *
 * @param name is the signal's name without SIG
 * @param toScript whether the script gets it, instead of the tasks of srun
 */
record WarningSignal(String name, boolean toScript, Duration before) {
    private static final Pattern FORM = Pattern.compile("(?:([RB]{1,2}):)?(?:SIG)?(\\w+)(?:@([0-9]{1,5}))?");

    static WarningSignal parse(String option, String text) {
        Matcher form = FORM.matcher(text.toUpperCase(Locale.ROOT));
        String name = Signals.number(form.matches() ? form.group(2) : "")
                .flatMap(Signals::name)
                .orElseThrow(() -> Values.bad(option, text, "[B:]SIGNAL[@SECONDS], such as B:USR1@120"));
        return new WarningSignal(
                name.substring("SIG".length()),
                form.group(1) != null && form.group(1).contains("B"),
                form.group(3) == null
                        ? Duration.ofMinutes(1)
                        : Duration.ofSeconds(Math.max(1, Long.parseLong(form.group(3)))));
    }

    /** Returns what the agent sends to surestate-batch, which delivers the real signal. SIGTERM would look like a stop. */
    TimeLimitSignal forSupervisor() {
        return TimeLimitSignal.newBuilder()
                .setSignal(name.equals("USR2") ? "SIGUSR2" : "SIGUSR1")
                .setBeforeMillis(before.toMillis())
                .build();
    }

    String argument() {
        return "signal=" + (toScript ? "B:" : "") + name;
    }
}
