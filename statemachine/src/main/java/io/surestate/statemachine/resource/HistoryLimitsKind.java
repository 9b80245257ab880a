package io.surestate.statemachine.resource;

import io.surestate.api.Ranges;
import io.surestate.api.limits.LogLimits;
import io.surestate.api.v1.ClusterHistoryLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Collection;
import java.util.stream.Stream;

/** The limits of the history. One that is left out or deleted is lifted, so that neither ever deletes records. */
public final class HistoryLimitsKind extends MetadataKind<ClusterHistoryLimits> {
    HistoryLimitsKind() {
        super(
                KindCase.HISTORYLIMITS,
                ClusterHistoryLimits.class,
                ClusterHistoryLimits.parser(),
                ClusterHistoryLimits::getName,
                1);
    }

    @Override
    public ClusterHistoryLimits admit(ClusterHistoryLimits requested) {
        requireSingleton(requested.getName());
        if (requested.getAgeMillis() != 0) {
            require(Ranges.durationProblem(
                    "maxAge",
                    requested.getAgeMillis(),
                    LogLimits.HISTORY_AGE_MILLIS_MIN,
                    LogLimits.HISTORY_AGE_MILLIS_MAX));
        }
        if (requested.getBytes() != 0 && requested.getBytes() < LogLimits.HISTORY_BYTES_MIN) {
            throw new InvalidResourceException("maxSize: " + requested.getBytes()
                    + " bytes (expected: 1Mi or more; or leave it out for no limit)");
        }
        return object(requested.getAgeMillis(), requested.getBytes(), requested.getDetailsFirst());
    }

    @Override
    public int levelOf(ClusterHistoryLimits limits) {
        return limits.getDetailsFirst() ? FeatureLevels.USAGE_SUMS : level();
    }

    @Override
    Stream<ClusterHistoryLimits> read(ClusterMeta meta) {
        HistoryLimits limits = meta.getHistoryLimits();
        return Stream.of(object(limits.getAgeMillis(), limits.getBytes(), limits.getDetailsFirst()));
    }

    @Override
    void write(ClusterMeta.Builder meta, Collection<ClusterHistoryLimits> objects) {
        meta.clearHistoryLimits();
        objects.forEach(object -> meta.getHistoryLimitsBuilder()
                .setAgeMillis(object.getAgeMillis())
                .setBytes(object.getBytes())
                .setDetailsFirst(object.getDetailsFirst() && meta.getFeatureLevel() >= FeatureLevels.USAGE_SUMS));
    }

    private static ClusterHistoryLimits object(long ageMillis, long bytes, boolean detailsFirst) {
        return ClusterHistoryLimits.newBuilder()
                .setName(SINGLETON)
                .setAgeMillis(ageMillis)
                .setBytes(bytes)
                .setDetailsFirst(detailsFirst)
                .build();
    }
}
