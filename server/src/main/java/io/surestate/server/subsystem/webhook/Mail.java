package io.surestate.server.subsystem.webhook;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes the mail for an event of a job, and hands it to the operator's mail program. */
final class Mail {
    private static final Duration TIME_LIMIT = Duration.ofSeconds(30);

    /** A line may have 998 bytes, and a character takes up to four. A longer one is broken at a space if there is one. */
    private static final String LONG_LINE = "\\G(?=.{201})(.{100,199} |.{200})";

    /** RFC 5322 wants the zone as a number. */
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("EEE, d MMM uuuu HH:mm:ss xx", Locale.US);

    private Mail() {}

    /** Only the recipient, which has been validated, comes from a user into a header. */
    static String message(MailConfig config, String cluster, URI to, WebhookDelivery delivery) {
        String number = JobNumbers.of(delivery.getJobUid());
        String event = delivery.getEvent().toLowerCase(Locale.ROOT);
        Instant time = Instant.ofEpochMilli(delivery.getTimeMillis());
        return String.join(
                "\n",
                "From: " + config.from(),
                "To: " + to.getSchemeSpecificPart(),
                "Subject: Job " + number + " " + event + " on " + cluster,
                "Date: " + DATE.format(time.atOffset(ZoneOffset.UTC)),
                "Message-ID: <" + delivery.getName() + "@" + cluster + ">",
                "Auto-Submitted: auto-generated",
                "MIME-Version: 1.0",
                "Content-Type: text/plain; charset=utf-8",
                "Content-Transfer-Encoding: 8bit",
                "",
                line("Job:    " + number + " (" + delivery.getJob() + ")"),
                line("Tenant: " + delivery.getTenant()),
                line("Owner:  " + delivery.getOwner()),
                "Event:  " + event + " at " + time.truncatedTo(ChronoUnit.SECONDS),
                delivery.getReason().isEmpty() ? "" : line("Reason: " + delivery.getReason()) + "\n");
    }

    private static String line(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ").replaceAll(LONG_LINE, "$1\n        ");
    }

    /** Blocks. Every failure of the program is tried again. */
    static Answer send(MailConfig config, URI to, String message) {
        // A variable carries the message to the shell, in Base64 because the server's locale may not be UTF-8.
        Program shell = new Program(
                "sh",
                Program.Bounds.ofSystem(TIME_LIMIT),
                Map.of("MESSAGE", Base64.getEncoder().encodeToString(message.getBytes(StandardCharsets.UTF_8))));
        try {
            shell.execute(List.of(
                    "-c",
                    "echo \"$MESSAGE\" | base64 -d | \"$0\" -i ${2:+-f \"$2\"} -- \"$1\"",
                    config.program().toString(),
                    to.getSchemeSpecificPart(),
                    config.envelopeFrom()));
            return Answer.DELIVERED;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
