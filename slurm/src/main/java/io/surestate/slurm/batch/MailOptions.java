package io.surestate.slurm.batch;

import io.surestate.api.Names;
import io.surestate.api.SlurmMail;
import io.surestate.api.v1.NotifyOn;
import io.surestate.command.input.Submitter;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Translates {@code --mail-type} and {@code --mail-user}. */
final class MailOptions {
    private MailOptions() {}

    /** Returns the value of {@link SlurmMail#ANNOTATION}, or empty if no mail is wanted. */
    static Optional<String> request(SlurmOptions options, Submitter submitter) {
        Set<NotifyOn> events = EnumSet.noneOf(NotifyOn.class);
        for (String type : options.list(JobOption.MAIL_TYPE)) {
            switch (type.toUpperCase(Locale.ROOT)) {
                case "NONE" -> {
                    return Optional.empty();
                }
                case "ALL" -> events.addAll(List.of(NotifyOn.NOTIFY_ON_START, NotifyOn.NOTIFY_ON_END));
                case "BEGIN" -> events.add(NotifyOn.NOTIFY_ON_START);
                case "END" -> events.add(NotifyOn.NOTIFY_ON_END);
                case "FAIL" -> events.add(NotifyOn.NOTIFY_ON_FAIL);
                default ->
                    submitter.warn(
                            "mail is sent only for BEGIN, END and FAIL, ignored: --mail-type " + Names.shown(type));
            }
        }
        return events.isEmpty()
                ? Optional.empty()
                : Optional.of(SlurmMail.request(events, String.join(",", options.list(JobOption.MAIL_USER))));
    }
}
