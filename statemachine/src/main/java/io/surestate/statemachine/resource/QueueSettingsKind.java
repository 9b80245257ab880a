package io.surestate.statemachine.resource;

import io.surestate.api.Ranges;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.QueueSettings;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Collection;
import java.util.stream.Stream;

/** The starvation limit, the settings of fair share, strict Slurm mode and limits on external schedulers. Deleting the object restores their defaults. */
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
        return object(row(requested));
    }

    @Override
    public int levelOf(ClusterQueueSettings settings) {
        if (settings.getLimitExternalSchedulers()) {
            return FeatureLevels.EXTERNAL_LIMITS;
        }
        return settings.getUserFairShare() || settings.getStrictSlurm() ? FeatureLevels.JOB_CLASSES : level();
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
        meta.clearQueueSettings();
        objects.forEach(object -> meta.setQueueSettings(row(object)));
    }

    private static QueueSettings row(ClusterQueueSettings object) {
        QueueSettings.Builder row = QueueSettings.newBuilder();
        if (object.getLimitExternalSchedulers()) {
            row.setLimitExternalSchedulers(true);
        }
        if (object.getStrictSlurm()) {
            row.setStrictSlurm(true);
        }
        return (object.getUserFairShare() ? row.setUserFairShare(true) : row)
                .setStarvationLimitMillis(object.getStarvationLimitMillis())
                .setHalfLifeMillis(object.getHalfLifeMillis())
                .build();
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
        return (row.getUserFairShare() ? object.setUserFairShare(true) : object)
                .setName(SINGLETON)
                .setStarvationLimitMillis(effective.getStarvationLimitMillis())
                .setHalfLifeMillis(effective.getHalfLifeMillis())
                .build();
    }
}
