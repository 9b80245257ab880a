package io.surestate.statemachine.job;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Notification;
import io.surestate.api.v1.NotifyOn;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Derives the calls of a job's webhooks, and stores each in the transaction of its event. */
public final class WebhookDeliveries {
    private WebhookDeliveries() {}

    /** The calls for what has happened to a job so far, by name. For each URL, they sort as they happen. Of stalls, only the last is known. */
    public static SortedMap<String, WebhookDelivery> of(Job job) {
        SortedMap<String, WebhookDelivery> all = new TreeMap<>();
        List<Notification> notifications =
                job.hasElement() ? List.of() : job.getSpec().getNotifyList();
        List<String> urls = notifications.stream().map(Notification::getUrl).toList();
        JobStatus status = job.getStatus();
        for (Notification notification : notifications) {
            // A URL that is listed twice is called once.
            String prefix = job.getUid() + "-" + urls.indexOf(notification.getUrl());
            WebhookDelivery.Builder call = call(job, notification.getUrl()).setReason(status.getReason());
            if (status.getStartedMillis() != 0 && notification.getEventsList().contains(NotifyOn.NOTIFY_ON_START)) {
                call.setName(prefix + "-begin").setEvent("STARTED").setTimeMillis(status.getStartedMillis());
                all.put(call.getName(), call.build());
            }
            if (status.hasStall() && notification.getEventsList().contains(NotifyOn.NOTIFY_ON_STALL)) {
                WebhookDelivery stall = call.clone()
                        .setName(String.format(
                                Locale.ROOT,
                                "%s-delay-%04d",
                                prefix,
                                status.getStall().getCount()))
                        .setEvent("STALLED")
                        .setReason(status.getStall().getDiagnosis())
                        .setTimeMillis(status.getStall().getTimeMillis())
                        .build();
                all.put(stall.getName(), stall);
            }
            if (status.getFinishedMillis() != 0 && asksForEnd(notification, status.getPhase())) {
                call.setName(prefix + "-end")
                        .setEvent(status.getPhase().name().replace("JOB_PHASE_", ""))
                        .setTimeMillis(status.getFinishedMillis());
                all.put(call.getName(), call.build());
            }
        }
        return all;
    }

    /** Returns the calls for the warning of an idle policy. A program gets no event that it has not asked for, but a person does. */
    public static List<WebhookDelivery> ofIdleWarning(Job job, String warning, long timeMillis) {
        List<String> urls = job.getSpec().getNotifyList().stream()
                .filter(target -> target.getUrl().startsWith("mailto:")
                        || target.getEventsList().contains(NotifyOn.NOTIFY_ON_IDLE))
                .map(Notification::getUrl)
                .distinct()
                .toList();
        return urls.stream()
                .map(url -> call(job, url)
                        .setName(job.getUid() + "-" + urls.indexOf(url) + "-idle-" + timeMillis)
                        .setEvent("IDLE")
                        .setReason(warning)
                        .setTimeMillis(timeMillis)
                        .build())
                .toList();
    }

    private static WebhookDelivery.Builder call(Job job, String url) {
        return WebhookDelivery.newBuilder()
                .setUrl(url)
                .setTenant(job.getTenant())
                .setJob(job.getName())
                .setJobUid(job.getUid())
                .setOwner(job.getPrincipal());
    }

    private static boolean asksForEnd(Notification notification, JobPhase phase) {
        List<NotifyOn> events = notification.getEventsList();
        return events.contains(NotifyOn.NOTIFY_ON_END)
                || (phase == JobPhase.JOB_PHASE_FAILED && events.contains(NotifyOn.NOTIFY_ON_FAIL));
    }

    /** Stores the calls that a change of a job causes. The transaction must not hold that change yet. */
    static void store(StateTransaction txn, Job changed) {
        if (changed.getSpec().getNotifyCount() == 0 || !txn.hasLevel(FeatureLevels.STORED_DELIVERIES)) {
            return;
        }
        SortedMap<String, WebhookDelivery> added = of(changed);
        txn.state()
                .job(changed.getUid())
                .ifPresent(before -> added.keySet().removeAll(of(before.job()).keySet()));
        added.forEach((name, call) -> txn.add(new Change.ResourcePut(
                ConfigResource.KindCase.DELIVERY,
                name,
                call.toBuilder().setRevision(txn.index()).build())));
    }
}
