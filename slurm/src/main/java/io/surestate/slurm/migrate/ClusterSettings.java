package io.surestate.slurm.migrate;

import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ClusterQueueSettings;
import io.surestate.command.input.Times;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts the cluster-wide keys of {@code slurm.conf}, and explains those that remain. */
final class ClusterSettings {
    private static final String HALF_LIFE = "prioritydecayhalflife";
    private static final long HALF_LIFE_MILLIS_DEFAULT = Duration.ofDays(7).toMillis();
    private static final long HALF_LIFE_MILLIS_MAX = Duration.ofDays(365).toMillis();

    private static final Pattern MAX_SWITCH_WAIT = Pattern.compile("\\bmax_switch_wait=(\\d{1,10})\\b");
    private static final String MEMORY_IS_ENFORCED =
            "Memory is always allocated and enforced, by default up to 1 GiB for each CPU. Set defaultMemoryPerCpu in the classes.";
    /** Slurm reads these files if they lie beside its configuration. */
    private static final List<Map.Entry<String, String>> OTHER_FILES = List.of(
            Map.entry("plugstack.conf", Advice.ofCluster("plugstackconfig")),
            Map.entry(
                    "cgroup.conf",
                    "Cores, memory and devices are always confined. Check drivers.controlGroups; see use/isolation.md."),
            Map.entry("oci.conf", "Set drivers.runtime in the agents' configuration; see use/containers.md."));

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
        ClusterQueueSettings.Builder settings = ClusterQueueSettings.newBuilder();
        Matcher maxSwitchWait = MAX_SWITCH_WAIT.matcher(conf.peek("schedulerparameters"));
        if (maxSwitchWait.find()) {
            settings.setMaxDomainWaitMillis(Math.min(
                    Duration.ofSeconds(Long.parseLong(maxSwitchWait.group(1))).toMillis(),
                    SchedulingLimits.DOMAIN_WAIT_MILLIS_MAX));
        }
        PreemptExemptTime.takeMillis(conf.setting("preemptexempttime"))
                .filter(millis -> millis > 0)
                .ifPresent(settings::setMinRunMillis);
        return settings.setHalfLifeMillis(halfLife)
                .setUserFairShare(conf.weight("fairshare") > 0)
                .build();
    }

    static void reportRest(SlurmConfFile conf) {
        reportUnits(conf.setting("selecttypeparameters"));
        if (conf.peek("selecttypeparameters").isEmpty()) {
            conf.setting("selecttypeparameters").report("selecttypeparameters", MEMORY_IS_ENFORCED);
        }
        conf.setting("selecttype").takeIf("selecttype", "select/(cons_tres|cons_res|linear)");
        conf.setting("schedulertype").takeIf("schedulertype", "sched/backfill");
        conf.setting("preempttype").takeIf("preempttype", "(preempt/)?(none|qos|partition_prio)");
        conf.setting("returntoservice").takeIf("returntoservice", "2");
        conf.setting("killwait").takeIf("killwait", Long.toString(JobLimits.STOP_GRACE_MILLIS_SBATCH / 1_000));
        Stream.of(
                        "mpidefault",
                        "switchtype",
                        "topologyplugin",
                        "jobcontainertype",
                        "mcsplugin",
                        "priorityusageresetperiod")
                .forEach(key -> conf.setting(key).takeIf(key, "(\\w+/)?none"));
        Stream.of(
                        "waittime",
                        "inactivelimit",
                        "overtimelimit",
                        "resvoverrun",
                        "completewait",
                        "killonbadexit",
                        "jobfileappend",
                        "vsizefactor",
                        "usepam",
                        "trackwckey")
                .forEach(key -> conf.setting(key).takeIf(key, "0|no"));
        if (conf.peek("preemptmode").contains("gang")) {
            conf.setting("preemptmode").report("preemptmode", Advice.SHARED_CORES);
        }
        if (conf.enforces("wckeys")) {
            conf.setting("accountingstorageenforce")
                    .report("accountingstorageenforce", "wckeys", Advice.ofCluster("trackwckey"));
        }
        Stream.of("preemptmode", "enforcepartlimits", "accountingstorageenforce")
                .forEach(key -> conf.setting(key).take(key));
        reportSchedulerParameters(conf.setting("schedulerparameters"));
        reportDefaults(conf);
        for (Entry line : conf.settings()) {
            line.rest().stream()
                    .filter(Advice.OF_DAEMONS::contains)
                    .forEach(key -> line.reportAsUnneeded(key, "It configures Slurm's own daemons."));
            line.reportRest(Advice::ofCluster);
        }
        OTHER_FILES.forEach(other -> conf.readBeside(other.getKey(), source -> {
            if (source.text().lines().anyMatch(line -> line.matches("\\s*[^#\\s].*"))) {
                conf.entry(source.name(), "cluster").report("file", other.getKey(), other.getValue());
            }
        }));
    }

    /** Slurm's {@code max_switch_wait} becomes {@code maxDomainWait}. As the cluster's {@code domainWait}, it would make every gang wait. */
    private static void reportSchedulerParameters(Entry entry) {
        String key = "schedulerparameters";
        if (!entry.peek(key).contains("max_switch_wait=")) {
            return;
        }
        for (String word : entry.takeList(key)) {
            entry.report(
                    key,
                    word,
                    MAX_SWITCH_WAIT.matcher(word).lookingAt()
                            ? "It limits the wait as maxDomainWait, but --switches without a time waits at most 5 minutes. Export SBATCH_WAIT4SWITCH for another default; see use/placement.md."
                            : Advice.ofCluster(key));
        }
    }

    /** Lists what differs from Slurm although no line says so. */
    private static void reportDefaults(SlurmConfFile conf) {
        if (conf.peek("jobrequeue").isEmpty()) {
            conf.setting("jobrequeue").report("jobrequeue", "1", Advice.ofCluster("jobrequeue"));
        }
        Entry cluster = conf.entry(conf.file(), "cluster");
        cluster.report(
                "--time",
                "0",
                "A job with -t 0 or -t UNLIMITED runs under the limit of its class, where Slurm holds or refuses it. Tell users.");
        cluster.report(
                "--nodes",
                "N",
                "A job that needs more nodes than have registered is refused, where Slurm keeps it pending. Start the agents before users submit.");
    }

    /** Lists the parts of the SelectTypeParameters of the cluster or a partition that have no counterpart. */
    static void reportUnits(Entry entry) {
        String key = "selecttypeparameters";
        List<String> words = entry.takeList(key);
        if (!words.isEmpty() && words.stream().noneMatch(word -> word.matches("(?i).*memory"))) {
            entry.report(key, MEMORY_IS_ENFORCED);
        }
        for (String word : words) {
            if (word.matches("(?i)CR_Socket.*")) {
                entry.report(key, word, "Jobs get cores, not whole sockets. A submit hook can round their cores up.");
            } else if (!word.matches("(?i)CR_(CPU|Core)(_Memory)?|CR_Memory")) {
                entry.report(
                        key,
                        word,
                        "It does not change how tasks are laid out. Users can give -m, --ntasks-per-node and -c.");
            }
        }
    }
}
