package io.surestate.slurm.migrate;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.command.input.Times;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Converts the cluster-wide keys of {@code slurm.conf}, and explains those that remain. */
final class ClusterSettings {
    private static final String HALF_LIFE = "prioritydecayhalflife";
    private static final long HALF_LIFE_MILLIS_DEFAULT = Duration.ofDays(7).toMillis();
    private static final long HALF_LIFE_MILLIS_MAX = Duration.ofDays(365).toMillis();

    private static final String OF_DAEMONS = "(slurmctld|slurmd|slurmsched|slurmuser|control|backup|auth|cred|crypto"
            + "|jobcredential|accountingstor|defaultstorage|jobcomp|jobacct|acctgather|plugindir|statesave|proctrack|taskplugin"
            + "|switchtype|debugflags|logtime|treewidth|messagetimeout|tcptimeout|communication|returntoservice|fastschedule"
            + "|cachegroups|schedulerport|grestypes|selecttype|clustername|minjobage|maxjobcount|srunportrange|prioritycalc"
            + "|batchstart|unkillable|launchtype|maxjobid|firstjobid).*";

    /** This pairs a pattern of keys with the advice for them. */
    private static final List<Map.Entry<String, String>> ADVICE = List.of(
            Map.entry(
                    "(prolog|epilog|healthcheck).*",
                    "Set the hooks in the agents' configuration; see operate/nodes.md."),
            Map.entry("jobsubmitplugins", "Rewrite its rules as a submit hook; see optional/submit-hook.md."),
            Map.entry("mail.*", "Set the section mail in the servers' configuration; see use/notifications.md."),
            Map.entry("(resume|suspend).*", "Node pools start and stop nodes; see optional/pools.md."),
            Map.entry("topology.*", "Set domains in the agents' configuration; ssctl topology import shows them."),
            Map.entry("licenses", "Declare them with ssctl consumables set."),
            Map.entry("privatedata", "Set jobVisibility; see operate/login-host.md."),
            Map.entry("usepam", "See optional/ssh.md."),
            Map.entry("mpidefault", "srun chooses the MPI interface; see use/slurm.md."),
            Map.entry(
                    "priority.*",
                    "There is no priority formula: the order is class priority, fair share, then size and age."),
            Map.entry("scheduler.*", "The scheduler always backfills, and has no such parameters."),
            Map.entry("defmemper.*|defcpupergpu", "Only a default memory for each CPU can be set."));

    private ClusterSettings() {}

    static ClusterQueueSettings take(SlurmConfFile conf) {
        Entry decay = conf.setting(HALF_LIFE);
        long halfLife = decay.take(HALF_LIFE)
                .map(text -> Times.limitMillis(decay.field(HALF_LIFE), text))
                .orElse(HALF_LIFE_MILLIS_DEFAULT);
        if (halfLife == 0 || halfLife > HALF_LIFE_MILLIS_MAX) {
            decay.report(HALF_LIFE, "Usage always decays; the half-life is now 365 days.");
            halfLife = HALF_LIFE_MILLIS_MAX;
        }
        return ClusterQueueSettings.newBuilder()
                .setHalfLifeMillis(halfLife)
                .setUserFairShare(conf.weight("fairshare") > 0)
                .setStrictSlurm(true)
                .build();
    }

    static void reportRest(SlurmConfFile conf) {
        Entry select = conf.setting("selecttypeparameters");
        if (conf.peek("selecttypeparameters").contains("memory")) {
            select.take("selecttypeparameters");
        } else {
            select.report(
                    "selecttypeparameters",
                    "Memory is always allocated and enforced, by default up to 1 GiB for each CPU.");
        }
        conf.setting("schedulertype").takeIf("schedulertype", "sched/backfill");
        conf.setting("mpidefault").takeIf("mpidefault", "none");
        conf.setting("killwait").takeIf("killwait", Long.toString(JobLimits.STOP_GRACE_MILLIS_SBATCH / 1_000));
        Stream.of("waittime", "inactivelimit", "overtimelimit")
                .forEach(key -> conf.setting(key).takeIf(key, "0"));
        Stream.of("preempttype", "preemptmode", "enforcepartlimits", "accountingstorageenforce")
                .forEach(key -> conf.setting(key).take(key));
        for (Entry line : conf.settings()) {
            line.rest().stream()
                    .filter(key -> key.matches(OF_DAEMONS))
                    .forEach(key -> line.reportAsUnneeded(key, "It configures Slurm's own daemons."));
            line.reportRest(key -> ADVICE.stream()
                    .filter(advice -> key.matches(advice.getKey()))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(Entry.NO_COUNTERPART));
        }
    }
}
