package io.surestate.server.transport.grpc;

import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchResponse;
import java.util.Map;

/** Moves the kind of a job event into its message for Java clients up to 0.3.0, whose ssctl fails on a kind that it does not know. */
final class LegacyEventKinds {
    /** The kinds that 0.3.0 lacks, with their names. */
    static final Map<JobEventKind, String> NEWER = Map.of(
            JobEventKind.JOB_EVENT_KIND_STALLED, "STALLED", JobEventKind.JOB_EVENT_KIND_ROLLED_BACK, "ROLLED_BACK");

    private LegacyEventKinds() {}

    static Object translate(Object message) {
        if (message instanceof ListJobEventsResponse list) {
            ListJobEventsResponse.Builder reply = list.toBuilder();
            reply.getEventsBuilderList().forEach(LegacyEventKinds::moveKind);
            return reply.build();
        }
        if (message instanceof WatchResponse watch
                && watch.getEventsList().stream()
                        .anyMatch(event -> NEWER.containsKey(event.getJobEvent().getKind()))) {
            WatchResponse.Builder reply = watch.toBuilder();
            reply.getEventsBuilderList().stream()
                    .filter(WatchEvent.Builder::hasJobEvent)
                    .forEach(event -> moveKind(event.getJobEventBuilder()));
            return reply.build();
        }
        return message;
    }

    private static void moveKind(JobEvent.Builder event) {
        String name = NEWER.get(event.getKind());
        if (name != null) {
            event.clearKind().setMessage(name + ": " + event.getMessage());
        }
    }
}
