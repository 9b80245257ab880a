package io.surestate.server.subsystem.scheduling;

import io.surestate.api.Quotas;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.UsageKey;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.subsystem.sums.ReleasedUsage;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.StoredSums;
import io.surestate.statemachine.state.ClusterState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the past usage of fair share from the ledger's sums: before a leader's first pass, after a change of the queue's settings, and
 * once an hour. It reads the store, so it is not for the leader loop. Not thread-safe.
 */
final class SummedPast {
    private static final Logger LOG = LoggerFactory.getLogger(SummedPast.class);

    /** Less than a thousandth is left of older usage. */
    private static final int HALF_LIVES = 10;

    private static final int ATTEMPTS_MAX = 5;
    private static final long INTERVAL_MILLIS = Duration.ofHours(1).toMillis();
    private static final long RETRY_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final double MILLI = 1_000;
    private static final double GIB = 1 << 30;

    private final ControllerContext at;
    private QueueSettings settings = QueueSettings.getDefaultInstance();
    private long dueMillis;

    /** Holds the usage of the allocations that were released up to a state. */
    record Reading(ClusterState state, DecayedUsage usage) {}

    SummedPast(ControllerContext at) {
        this.at = at;
    }

    Optional<Reading> readIfDue() {
        QueueSettings present = at.views().newest().state().meta().getQueueSettings();
        long now = at.clock().millis();
        if (now < dueMillis && present.equals(settings)) {
            return Optional.empty();
        }
        settings = present;
        for (int attempt = 1; ; attempt++) {
            try {
                dueMillis = now + INTERVAL_MILLIS;
                return Optional.of(read(at.views().newest()));
            } catch (RuntimeException unreadable) {
                // Sums are replaced in place, so only a newer view can read them then.
                if (attempt == ATTEMPTS_MAX || !(unreadable instanceof StoredSums.OutdatedViewException)) {
                    LOG.warn("Past usage was not read from the sums: {}", unreadable.getMessage());
                    dueMillis = now + RETRY_MILLIS;
                    return Optional.empty();
                }
            }
        }
    }

    private Reading read(StateView view) {
        QueueSettings rules = JobFacts.settings(view.state().meta());
        long now = at.clock().millis() + view.state().meta().getWallOffsetMillis();
        DecayedUsage usage = new DecayedUsage(rules.getHalfLifeMillis());
        ReleasedUsage.visit(view, now - HALF_LIVES * rules.getHalfLifeMillis(), now, part -> {
            UsageKey key = part.key();
            double millis = (double) (part.toMillis() - part.fromMillis());
            Map<String, Double> mean = Map.of(
                    Quotas.CPU,
                    MILLI * part.amounts().getCpuMillisHeld() / millis,
                    Quotas.MEMORY,
                    GIB * part.amounts().getMemoryGibMillisHeld() / millis,
                    DecayedUsage.model(key.getModel()),
                    MILLI * part.amounts().getDeviceMillisHeld() / millis);
            usage.add(key.getTenant(), mean, part.fromMillis(), part.toMillis());
            if (rules.getUserFairShare()) {
                usage.add(
                        QuotaAccounts.share(key.getTenant(), key.getUser()), mean, part.fromMillis(), part.toMillis());
            }
        });
        return new Reading(view.state(), usage);
    }
}
