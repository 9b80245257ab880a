package io.surestate.statemachine.resource;

import com.google.protobuf.Message;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists the settings of the queue and of job classes that older servers would drop, with the feature level that each needs. The highest
 * comes first. Apply reads this, so a level never changes.
 */
public enum SettingLevel {
    MAX_DOMAIN_WAIT("max_domain_wait_millis", "maxDomainWait", FeatureLevels.MAX_DOMAIN_WAIT),
    SLURM_EDITION("slurm_edition", "slurmEdition", FeatureLevels.SLURM_EDITIONS),
    DOMAIN_WAIT("domain_wait_millis", "domainWait", FeatureLevels.DOMAIN_WAIT),
    STRICT_SLURM("strict_slurm", "strictSlurm", FeatureLevels.JOB_CLASSES),
    USER_FAIR_SHARE("user_fair_share", "userFairShare", FeatureLevels.JOB_CLASSES),
    LIMIT_EXTERNAL_SCHEDULERS("limit_external_schedulers", "limitExternalSchedulers", FeatureLevels.EXTERNAL_LIMITS);

    private final String field;
    private final String key;
    private final int level;

    SettingLevel(String field, String key, int level) {
        this.field = field;
        this.key = key;
        this.level = level;
    }

    /** Returns the setting of the highest level that is present in this message. */
    public static Optional<SettingLevel> highestIn(Message settings) {
        return Stream.of(values())
                .filter(setting -> Stream.ofNullable(
                                settings.getDescriptorForType().findFieldByName(setting.field))
                        .anyMatch(settings::hasField))
                .findFirst();
    }

    /** Returns its key in resource files. */
    public String key() {
        return key;
    }

    public int level() {
        return level;
    }
}
