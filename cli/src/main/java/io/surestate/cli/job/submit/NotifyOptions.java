package io.surestate.cli.job.submit;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NotifyOn;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** Options for the webhooks of a job. */
final class NotifyOptions {
    @Option(
            names = "--notify",
            paramLabel = "URL",
            description =
                    "Call this webhook, which the operator must allow, or send mail to mailto:ADDRESS; may be repeated.")
    private List<String> urls = List.of();

    @Option(
            names = "--notify-on",
            paramLabel = "EVENT",
            split = ",",
            description = "When to call it: start, end, fail, stall or idle. Default: end.")
    private List<String> events = List.of();

    void applyTo(JobSpec.Builder spec) {
        if (urls.isEmpty() && !events.isEmpty()) {
            throw CliException.usage("--notify-on: given alone (expected: with --notify URL)");
        }
        urls.forEach(url -> spec.addNotifyBuilder()
                .setUrl(url)
                .addAllEvents(events.stream().map(NotifyOptions::event).toList()));
    }

    private static NotifyOn event(String word) {
        return switch (word.strip().toLowerCase(Locale.ROOT)) {
            case "start" -> NotifyOn.NOTIFY_ON_START;
            case "end" -> NotifyOn.NOTIFY_ON_END;
            case "fail" -> NotifyOn.NOTIFY_ON_FAIL;
            case "idle" -> NotifyOn.NOTIFY_ON_IDLE;
            case "stall" -> NotifyOn.NOTIFY_ON_STALL;
            default -> throw Values.bad("--notify-on", word, "start, end, fail, stall or idle");
        };
    }
}
