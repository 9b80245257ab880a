package io.surestate.server.subsystem.usage;

import io.surestate.api.v1.IdlePolicy;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.manifest.Quantity;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.statemachine.job.WebhookDeliveries;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns and then cancels idle jobs, as their tenants' policies say. Warnings are soft state: a new leader warns again, and waits the whole
 * time between warning and cancellation.
 */
final class IdleController implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(IdleController.class);
    private static final long POLL_MILLIS = 5_000;
    private static final int COMMANDS_MAX = 100;

    private final ControllerContext context;
    private final LiveJobUsages live;
    private final Consumer<WebhookDelivery> notifications;

    /** These jobs and arrays have been notified of a warning that still lasts. */
    private final Set<String> notified = new HashSet<>();

    private volatile Map<String, Warning> warnings = Map.of();
    private long nextPollMillis;
    private int inFlight;

    private record Warning(long sinceMillis, IdlePolicy policy, String text) {}

    IdleController(ControllerContext context, LiveJobUsages live, Consumer<WebhookDelivery> notifications) {
        this.notifications = notifications;
        this.context = context;
        this.live = live;
    }

    /** Empty = the job is not warned. Any thread. */
    String warning(String uid) {
        return Optional.ofNullable(warnings.get(uid)).map(Warning::text).orElse("");
    }

    @Override
    public void begin(long term) {
        end();
    }

    @Override
    public void poll() {
        long now = context.clock().millis();
        if (now < nextPollMillis) {
            return;
        }
        nextPollMillis = now + POLL_MILLIS;
        ClusterState state = context.views().newest().state();
        Map<String, Warning> current = new HashMap<>();
        if (state.policy().tenants().stream().anyMatch(Tenant::hasIdlePolicy)) {
            for (JobEntry entry : state.jobs()) {
                // A service would only replace an idle replica.
                if (entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                        && !entry.job().hasReplicaOf()) {
                    state.policy()
                            .idlePolicy(entry.job().getTenant())
                            .flatMap(policy -> enforce(state, entry, policy, now))
                            .ifPresent(warning -> current.put(entry.job().getUid(), warning));
                }
            }
        }
        warnings = current;
        notifyOwners(state);
    }

    /** The owner of an array gets one notification while any of its elements is warned. */
    private void notifyOwners(ClusterState state) {
        Set<String> warned = new HashSet<>();
        warnings.forEach((uid, warning) -> state.job(uid).map(JobEntry::job).ifPresent(job -> {
            String subject = job.hasElement() ? job.getElement().getArrayUid() : uid;
            warned.add(subject);
            if (notified.add(subject)) {
                WebhookDeliveries.ofIdleWarning(
                                job, warning.text(), context.clock().wallMillis())
                        .forEach(notifications);
            }
        }));
        notified.retainAll(warned);
    }

    /** Returns the job's warning, if it has one. */
    private Optional<Warning> enforce(ClusterState state, JobEntry entry, IdlePolicy policy, long now) {
        Job job = entry.job();
        long idle = live.of(state, entry)
                .map(usage -> usage.getUsage().getIdleMillis())
                .orElse(0L);
        if (idle < policy.getWarnAfterMillis()) {
            return Optional.empty();
        }
        Optional<Warning> earlier = Optional.ofNullable(warnings.get(job.getUid()))
                .filter(warning -> warning.policy().equals(policy));
        long since = earlier.map(Warning::sinceMillis).orElse(now);
        long left = Math.max(
                policy.getCancelAfterMillis() - idle,
                policy.getCancelAfterMillis() - policy.getWarnAfterMillis() - (now - since));
        boolean cancels = policy.getCancelAfterMillis() > 0;
        String text = "its devices have been idle for " + duration(idle);
        if (cancels && left <= 0) {
            cancel(job, "idle policy: " + text);
        }
        if (cancels) {
            text += "; it will be cancelled in " + duration(Math.max(1_000, left)) + " unless it uses them";
        }
        if (earlier.isEmpty()) {
            LOG.warn("Idle job {}/{} of {}: {}", job.getTenant(), job.getName(), job.getPrincipal(), text);
        }
        return Optional.of(new Warning(since, policy, text));
    }

    private static String duration(long millis) {
        return Quantity.formatDuration(millis - millis % 1_000);
    }

    private void cancel(Job job, String reason) {
        if (inFlight >= COMMANDS_MAX) {
            return;
        }
        LOG.warn("Cancelling job {}/{}: {}", job.getTenant(), job.getName(), reason);
        inFlight++;
        context.proposals()
                .propose(
                        Envelope.newBuilder()
                                .setTenant(job.getTenant())
                                .setCancelJob(CancelJob.newBuilder()
                                        .setTenant(job.getTenant())
                                        .setJob(job.getUid())
                                        .setExpectedGeneration(job.getGeneration())
                                        .setReason(reason)),
                        (outcome, failure) -> inFlight--);
    }

    @Override
    public void end() {
        warnings = Map.of();
        notified.clear();
        nextPollMillis = 0;
        inFlight = 0;
    }
}
