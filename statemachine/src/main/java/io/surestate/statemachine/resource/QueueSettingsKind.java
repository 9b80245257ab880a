package io.surestate.statemachine.resource;

import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.field.DomainWaits;
import io.surestate.api.field.MinRunTimes;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.QueueSettings;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.StateTransaction;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores the settings of the queue. Deleting the object restores their defaults, but keeps the retired {@code slurm_edition}. */
public final class QueueSettingsKind extends MetadataKind<ClusterQueueSettings> {
    private static final QueueSettings DEFAULTS = QueueSettings.newBuilder()
            .setStarvationLimitMillis(SchedulingLimits.STARVATION_LIMIT_MILLIS_DEFAULT)
            .setHalfLifeMillis(SchedulingLimits.HALF_LIFE_MILLIS_DEFAULT)
            .build();

    QueueSettingsKind() {
        super(
                KindCase.QUEUESETTINGS,
                ClusterQueueSettings.class,
                ClusterQueueSettings.parser(),
                ClusterQueueSettings::getName,
                1);
    }

    @Override
    public ClusterQueueSettings admit(ClusterQueueSettings requested) {
        requireSingleton(requested.getName());
        if (requested.hasStarvationLimitMillis()) {
            requireRange("starvationLimit", requested.getStarvationLimitMillis());
        }
        if (requested.hasHalfLifeMillis()) {
            requireRange("halfLife", requested.getHalfLifeMillis());
        }
        if (requested.hasSlurmEdition() && (requested.getSlurmEdition() < 1 || requested.getSlurmEdition() > 3)) {
            throw new InvalidResourceException(
                    Names.message("slurmEdition", Integer.toString(requested.getSlurmEdition()), "1 to 3"));
        }
        require(DomainWaits.problem(requested.getDomainWaitMillis()));
        require(DomainWaits.maxProblem(requested.getMaxDomainWaitMillis()));
        require(MinRunTimes.problem(requested.getMinRunMillis()));
        return object(StoredQueueSettings.of(requested));
    }

    @Override
    public int levelOf(ClusterQueueSettings settings) {
        return SettingLevel.highestIn(StoredQueueSettings.of(settings))
                .map(SettingLevel::level)
                .orElseGet(this::level);
    }

    /** A file that names no edition keeps the present one. */
    @Override
    protected ClusterQueueSettings merge(
            StateTransaction txn, Caller caller, Optional<ClusterQueueSettings> before, ClusterQueueSettings admitted) {
        return before.filter(present -> present.hasSlurmEdition() && !admitted.hasSlurmEdition())
                .map(present -> admitted.toBuilder()
                        .setSlurmEdition(present.getSlurmEdition())
                        .build())
                .orElse(admitted);
    }

    private static void requireRange(String field, long millis) {
        require(Ranges.durationProblem(
                field, millis, SchedulingLimits.QUEUE_SETTING_MILLIS_MIN, SchedulingLimits.QUEUE_SETTING_MILLIS_MAX));
    }

    @Override
    Stream<ClusterQueueSettings> read(ClusterMeta meta) {
        return Stream.of(object(meta.getQueueSettings()));
    }

    @Override
    void write(ClusterMeta.Builder meta, Collection<ClusterQueueSettings> objects) {
        QueueSettings before = meta.getQueueSettings();
        meta.clearQueueSettings();
        if (before.hasSlurmEdition()) {
            meta.getQueueSettingsBuilder().setSlurmEdition(before.getSlurmEdition());
        }
        objects.forEach(object -> meta.setQueueSettings(StoredQueueSettings.of(object)));
    }

    private static ClusterQueueSettings object(QueueSettings row) {
        QueueSettings effective = DEFAULTS.toBuilder().mergeFrom(row).build();
        ClusterQueueSettings.Builder object = ClusterQueueSettings.newBuilder();
        if (row.getLimitExternalSchedulers()) {
            object.setLimitExternalSchedulers(true);
        }
        if (row.getStrictSlurm()) {
            object.setStrictSlurm(true);
        }
        if (row.getDomainWaitMillis() != 0) {
            object.setDomainWaitMillis(row.getDomainWaitMillis());
        }
        if (row.hasMaxDomainWaitMillis()) {
            object.setMaxDomainWaitMillis(row.getMaxDomainWaitMillis());
        }
        if (row.getMinRunMillis() != 0) {
            object.setMinRunMillis(row.getMinRunMillis());
        }
        if (row.hasSlurmEdition()) {
            object.setSlurmEdition(row.getSlurmEdition());
        }
        return (row.getUserFairShare() ? object.setUserFairShare(true) : object)
                .setName(SINGLETON)
                .setStarvationLimitMillis(effective.getStarvationLimitMillis())
                .setHalfLifeMillis(effective.getHalfLifeMillis())
                .build();
    }
}
