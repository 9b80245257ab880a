package io.surestate.statemachine.resource;

import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.api.v1.QueueSettings;

/** Converts the queue's settings to the form in which they are stored. Apply uses this, so a result never changes. Pure. */
final class StoredQueueSettings {
    private StoredQueueSettings() {}

    /** Leaves out each setting that is off, so that the result needs no {@link SettingLevel} for it. */
    static QueueSettings of(ClusterQueueSettings object) {
        QueueSettings.Builder row = QueueSettings.newBuilder();
        if (object.getLimitExternalSchedulers()) {
            row.setLimitExternalSchedulers(true);
        }
        if (object.getStrictSlurm()) {
            row.setStrictSlurm(true);
        }
        if (object.getDomainWaitMillis() != 0) {
            row.setDomainWaitMillis(object.getDomainWaitMillis());
        }
        if (object.hasMaxDomainWaitMillis()) {
            row.setMaxDomainWaitMillis(object.getMaxDomainWaitMillis());
        }
        if (object.getMinRunMillis() != 0) {
            row.setMinRunMillis(object.getMinRunMillis());
        }
        if (object.hasSlurmEdition()) {
            row.setSlurmEdition(object.getSlurmEdition());
        }
        return (object.getUserFairShare() ? row.setUserFairShare(true) : row)
                .setStarvationLimitMillis(object.getStarvationLimitMillis())
                .setHalfLifeMillis(object.getHalfLifeMillis())
                .build();
    }
}
