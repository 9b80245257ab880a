package io.surestate.server.subsystem.webhook;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Notification;
import io.surestate.api.v1.NotifyOn;
import io.surestate.manifest.dialect.EnumNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * One call of a webhook.
 *
 * @param event STARTED, SUCCEEDED, FAILED or CANCELLED
 * @param timeMillis of the event, by the leader's wall clock
 */
record Delivery(String url, String jobUid, String event, long timeMillis, String body) {
    /** The calls for what has happened to a job so far. */
    static List<Delivery> of(String cluster, Job job) {
        JobStatus status = job.getStatus();
        List<Delivery> all = new ArrayList<>();
        for (Notification notification :
                job.hasElement() ? List.<Notification>of() : job.getSpec().getNotifyList()) {
            List<NotifyOn> events = notification.getEventsList();
            if (status.getStartedMillis() != 0 && events.contains(NotifyOn.NOTIFY_ON_START)) {
                all.add(of(cluster, job, notification.getUrl(), "STARTED", status.getStartedMillis()));
            }
            boolean failed = status.getPhase() == JobPhase.JOB_PHASE_FAILED;
            if (status.getFinishedMillis() != 0
                    && (events.contains(NotifyOn.NOTIFY_ON_END)
                            || (failed && events.contains(NotifyOn.NOTIFY_ON_FAIL)))) {
                String phase = EnumNames.shortName(status.getPhase().getValueDescriptor());
                all.add(of(cluster, job, notification.getUrl(), phase, status.getFinishedMillis()));
            }
        }
        return all;
    }

    /** Chat services show {@code text} and read markup in it, so it has only names. */
    private static Delivery of(String cluster, Job job, String url, String event, long timeMillis) {
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("id", cluster + "/" + job.getUid() + "/" + event)
                .put("event", event)
                .put("time", Instant.ofEpochMilli(timeMillis).toString())
                .put("cluster", cluster)
                .put("tenant", job.getTenant())
                .put("job", job.getName())
                .put("uid", job.getUid())
                .put("owner", job.getPrincipal())
                .put("reason", job.getStatus().getReason())
                .put("text", "Job " + job.getTenant() + "/" + job.getName() + " " + event.toLowerCase(Locale.ROOT));
        return new Delivery(url, job.getUid(), event, timeMillis, body.toString());
    }

    /** Equal for calls that must be made in order. */
    String sequence() {
        return jobUid + " " + url;
    }

    String key() {
        return event + " " + sequence();
    }
}
