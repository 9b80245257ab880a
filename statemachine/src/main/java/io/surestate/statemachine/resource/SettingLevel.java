package io.surestate.statemachine.resource;

import com.google.protobuf.Message;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists the settings of the queue and of job classes that older servers would drop, with the feature level that each needs. The highest
 * comes first. Apply reads this, so a level never changes.
 */
enum SettingLevel {
    MIN_RUN_TIME("min_run_millis", FeatureLevels.MAX_DOMAIN_WAIT),
    MAX_DOMAIN_WAIT("max_domain_wait_millis", FeatureLevels.MAX_DOMAIN_WAIT),
    SLURM_EDITION("slurm_edition", FeatureLevels.SLURM_EDITIONS),
    DOMAIN_WAIT("domain_wait_millis", FeatureLevels.DOMAIN_WAIT),
    STRICT_SLURM("strict_slurm", FeatureLevels.JOB_CLASSES),
    USER_FAIR_SHARE("user_fair_share", FeatureLevels.JOB_CLASSES),
    LIMIT_EXTERNAL_SCHEDULERS("limit_external_schedulers", FeatureLevels.EXTERNAL_LIMITS);

    private final String field;
    private final int level;

    SettingLevel(String field, int level) {
        this.field = field;
        this.level = level;
    }

    /** Returns the setting of the highest level that is present in this message. */
    static Optional<SettingLevel> highestIn(Message settings) {
        return Stream.of(values())
                .filter(setting -> Stream.ofNullable(
                                settings.getDescriptorForType().findFieldByName(setting.field))
                        .anyMatch(settings::hasField))
                .findFirst();
    }

    int level() {
        return level;
    }
}
