package io.surestate.server.subsystem.webhook;

import io.surestate.api.JobClasses;
import io.surestate.api.Names;
import io.surestate.api.SlurmMail;
import io.surestate.api.access.Portals;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Notification;
import io.surestate.api.v1.NotifyOn;
import io.surestate.server.api.Problems;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Checks and completes the notifications of a submitted job. Pure. */
record NotifyAdmission(Destinations destinations) {
    Job admit(Job submitted) {
        Job job = withSlurmMail(submitted);
        if (job.getSpec().getNotifyCount() == 0) {
            return job;
        }
        Problems.range("notify entries", job.getSpec().getNotifyCount(), 0, JobLimits.NOTIFICATIONS_MAX);
        Job.Builder admitted = job.toBuilder();
        for (Notification.Builder notification : admitted.getSpecBuilder().getNotifyBuilderList()) {
            String url = withRecipient(notification.getUrl(), job);
            URI allowed = destinations
                    .allowed(url)
                    .orElseThrow(() -> Problems.invalid(Names.message(
                            "notify.url",
                            Destinations.isMail(url) ? url : WebhookConfig.withoutSecrets(url),
                            destinations.expected(url))));
            Set<NotifyOn> events = new TreeSet<>(notification.getEventsList());
            if (events.contains(NotifyOn.UNRECOGNIZED) || events.contains(NotifyOn.NOTIFY_ON_UNSPECIFIED)) {
                throw Problems.invalid("notify.events: unknown (expected: START, END, FAIL, STALL or IDLE)");
            }
            notification
                    .setUrl(allowed.toString())
                    .clearEvents()
                    .addAllEvents(events.isEmpty() ? Set.of(NotifyOn.NOTIFY_ON_END) : events);
        }
        return admitted.build();
    }

    private static String withRecipient(String url, Job job) {
        return url.equals(MailConfig.SCHEME) ? url + person(JobClasses.user(job)) : url;
    }

    /** Leaves out what tells where a principal comes from, which is a portal or the prefix of an OIDC issuer. */
    private static String person(String principal) {
        String atPortal = Portals.person(principal);
        return atPortal.isEmpty() ? principal.substring(principal.indexOf(':') + 1) : atPortal;
    }

    /** A script runs also where its mail cannot be sent, so such recipients are left out. */
    private Job withSlurmMail(Job job) {
        List<Notification> wanted = SlurmMail.requested(job.getSpec());
        if (wanted.isEmpty()) {
            return job;
        }
        Job.Builder changed = job.toBuilder().setSpec(SlurmMail.withoutRequest(job.getSpec()));
        wanted.stream()
                .filter(one ->
                        destinations.allowed(withRecipient(one.getUrl(), job)).isPresent())
                .limit(Math.max(0, JobLimits.NOTIFICATIONS_MAX - job.getSpec().getNotifyCount()))
                .forEach(changed.getSpecBuilder()::addNotify);
        return changed.build();
    }
}
