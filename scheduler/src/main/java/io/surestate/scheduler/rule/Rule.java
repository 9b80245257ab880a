package io.surestate.scheduler.rule;

import io.surestate.api.v1.JobType;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * A weighted placement preference. Affinity between tasks ranks first, then node pressure, then bandwidth, then the policy's score.
 * Each rule has a weight per job type; 0 disables it.
 */
public enum Rule {
    NEAR(
            "pack tasks into the fewest domains; gangs with devices do so unless you set it to 0",
            JobType.JOB_TYPE_AI_TRAINING,
            JobType.JOB_TYPE_HPC,
            JobType.JOB_TYPE_INFERENCE),
    APART("spread tasks over domains", JobType.JOB_TYPE_SERVICE),
    NUMA(
            "align each task's cores and devices to one NUMA node, if possible for all",
            JobType.JOB_TYPE_HPC,
            JobType.JOB_TYPE_INFERENCE),
    LOAD("avoid nodes with a high load average", JobType.values()),
    NETWORK("avoid nodes with a saturated NIC", JobType.values()),
    TEMPERATURE("avoid hot nodes", JobType.values()),
    POWER("avoid nodes whose devices are at their power limit", JobType.values()),
    UPLINK("avoid domains with a saturated uplink"),
    BANDWIDTH("prefer the nodes with the most network bandwidth; BATCH takes those last", JobType.JOB_TYPE_AI_TRAINING);

    /** These are the rules of node pressure, whose weights add up to a node's penalty. */
    private static final Set<Rule> PRESSURE = EnumSet.of(LOAD, NETWORK, TEMPERATURE, POWER, UPLINK);

    private final String meaning;
    /** Lists the job types for which the rule is enabled in a new cluster. */
    // The list is never modified.
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<JobType> of;

    Rule(String meaning, JobType... of) {
        this.meaning = meaning;
        this.of = List.of(of);
    }

    /** Returns the name that operators write. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Describes for users what the rule prefers. */
    public String meaning() {
        return meaning;
    }

    public boolean isPressure() {
        return PRESSURE.contains(this);
    }

    int weight(JobType type) {
        return of.contains(type) ? 1 : 0;
    }

    public static Optional<Rule> named(String word) {
        return Arrays.stream(values()).filter(rule -> rule.word().equals(word)).findFirst();
    }
}
