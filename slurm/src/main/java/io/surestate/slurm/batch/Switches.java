package io.surestate.slurm.batch;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.command.CliException;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Times;
import io.surestate.command.input.Values;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.time.Duration;

/** Translates {@code --switches=COUNT[@TIME]} to a wait for that many domains. It only tunes a job, so a malformed value causes a warning. */
final class Switches {
    private Switches() {}

    static void applyTo(JobSpec.Builder spec, SlurmOptions options, Submitter submitter) {
        applySwitches(spec, options, submitter);
        options.get(JobOption.IMMEDIATE.ifDeclared())
                .ifPresent(seconds -> endInTime(spec, Long.parseLong("0" + seconds)));
    }

    /** A job with {@code --immediate} keeps half of that time to start anywhere, and inherits no wait of its class or the cluster. */
    private static void endInTime(JobSpec.Builder spec, long patienceSeconds) {
        long unstated = spec.getMaxDomains() > 0 ? SchedulingLimits.DOMAIN_WAIT_MILLIS_DEFAULT : 0;
        long wanted = spec.hasDomainWaitMillis() ? spec.getDomainWaitMillis() : unstated;
        spec.setDomainWaitMillis(
                Math.min(wanted, Duration.ofSeconds(patienceSeconds / 2).toMillis()));
    }

    private static void applySwitches(JobSpec.Builder spec, SlurmOptions options, Submitter submitter) {
        String text = options.get(JobOption.SWITCHES).orElse("");
        if (text.isEmpty()) {
            return;
        }
        try {
            String[] parts = text.split("@", 2);
            int count = Values.count("--switches", parts[0], 0);
            String time = parts.length > 1
                    ? parts[1]
                    : options.get(JobOption.SWITCH_WAIT).orElse("");
            if (count > 0 && !time.isEmpty()) {
                spec.setDomainWaitMillis(millis(time));
            }
            spec.setMaxDomains(Math.min(count, SchedulingLimits.DOMAINS_PER_JOB_MAX));
        } catch (CliException malformed) {
            submitter.warn("ignored: " + malformed.getMessage());
        }
    }

    private static long millis(String time) {
        long millis = Times.isUnlimited(time) ? Long.MAX_VALUE : Times.limitMillis("--switches", time);
        return Math.min(millis, SchedulingLimits.DOMAIN_WAIT_MILLIS_MAX);
    }
}
