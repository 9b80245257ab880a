package io.surestate.api;

import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Notification;
import io.surestate.api.v1.NotifyOn;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The mail that sbatch asks for. It travels in an annotation, which servers with a mail program turn into notifications.
 * Its value is {@code START,END alice@example.org,bob}; an empty recipient is the job's user.
 */
public final class SlurmMail {
    public static final String ANNOTATION = "slurm/mail";

    private SlurmMail() {}

    public static String request(Set<NotifyOn> events, String recipients) {
        return events.stream().sorted().map(SlurmMail::name).collect(Collectors.joining(",")) + " " + recipients;
    }

    private static String name(NotifyOn event) {
        return event.name().replace("NOTIFY_ON_", "");
    }

    /** One for each recipient. */
    public static List<Notification> requested(JobSpec spec) {
        return spec.getAnnotationsList().stream()
                .filter(note -> note.getKey().equals(ANNOTATION))
                .map(note -> note.getValue().split(" ", 2))
                .filter(parts -> parts.length == 2)
                .flatMap(parts -> Stream.of(parts[1].split(",", -1))
                        .map(String::strip)
                        .distinct()
                        .map(recipient -> Notification.newBuilder()
                                .setUrl("mailto:" + recipient)
                                .addAllEvents(events(List.of(parts[0].split(",", -1))))
                                .build()))
                .toList();
    }

    private static List<NotifyOn> events(List<String> names) {
        return Stream.of(NotifyOn.NOTIFY_ON_START, NotifyOn.NOTIFY_ON_END, NotifyOn.NOTIFY_ON_FAIL)
                .filter(event -> names.contains(name(event)))
                .toList();
    }

    public static JobSpec withoutRequest(JobSpec spec) {
        List<Label> others = spec.getAnnotationsList().stream()
                .filter(note -> !note.getKey().equals(ANNOTATION))
                .toList();
        return spec.toBuilder().clearAnnotations().addAllAnnotations(others).build();
    }
}
