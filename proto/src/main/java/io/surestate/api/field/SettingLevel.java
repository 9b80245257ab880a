package io.surestate.api.field;

import com.google.protobuf.Message;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists the settings of the queue and of job classes that older servers would drop, with the feature level that each needs. The highest
 * comes first. Apply reads this, so a level never changes.
 */
public enum SettingLevel {
    MIN_RUN_TIME("min_run_millis", "minRunTime", 13),
    MAX_DOMAIN_WAIT("max_domain_wait_millis", "maxDomainWait", 13),
    SLURM_EDITION("slurm_edition", "slurmEdition", 12),
    DOMAIN_WAIT("domain_wait_millis", "domainWait", 12),
    STRICT_SLURM("strict_slurm", "strictSlurm", 10),
    USER_FAIR_SHARE("user_fair_share", "userFairShare", 10),
    LIMIT_EXTERNAL_SCHEDULERS("limit_external_schedulers", "limitExternalSchedulers", 10);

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
