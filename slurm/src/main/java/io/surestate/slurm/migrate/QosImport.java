package io.surestate.slurm.migrate;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.ClassLimits;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSize;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.manifest.hardware.HardwareSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Converts the rows of Slurm's QOS table to job classes. Not thread-safe. */
final class QosImport {
    static final String NOT_ENFORCED = "Slurm does not enforce it either: AccountingStorageEnforce lacks limits.";

    private final SlurmConfFile conf;
    private final Map<String, Entry> rows = new TreeMap<>();

    /** This holds the classes by Slurm's name. */
    private final Map<String, JobClass.Builder> classes = new TreeMap<>();

    QosImport(SlurmConfFile conf, Optional<HardwareSource> table, List<Finding> findings) {
        this.conf = conf;
        for (PipeTable.Row row : table.map(source -> PipeTable.read(source, "sacctmgr -P show qos", "name"))
                .orElse(List.of())) {
            String name = row.get("name").toLowerCase(Locale.ROOT);
            Entry entry = new Entry(row.place(), "QOS " + name, row.cells(), findings);
            String own = conf.partitions().containsKey(name) ? name + JobClasses.QOS_SUFFIX : name;
            if (rows.containsKey(name)) {
                throw Values.bad(entry.field("Name"), name, "each name once");
            } else if (ClassImport.take(entry, "name", own)) {
                rows.put(name, entry);
                classes.put(
                        name, JobClass.newBuilder().setName(own).setQos(true).setIsDefault(name.equals("normal")));
            }
        }
        if (conf.enforces("limits")) {
            rows.forEach((name, entry) -> takeLimits(entry, get(name)));
        }
        rows.forEach((name, entry) -> PreemptExemptTime.takeMillis(entry).ifPresent(get(name)::setMinRunMillis));
        rank();
    }

    private JobClass.Builder get(String name) {
        return Objects.requireNonNull(classes.get(name));
    }

    /** Returns the classes by Slurm's name. */
    Map<String, JobClass.Builder> classes() {
        return Collections.unmodifiableMap(classes);
    }

    private void takeLimits(Entry entry, JobClass.Builder qos) {
        qos.setMaxTimeLimitMillis(entry.takeMillis("maxwall", "maxwalldurationperjob"));
        size(tres(entry, "maxtres", "maxtresperjob")).ifPresent(qos::setMaxJob);
        size(tres(entry, "mintres", "mintresperjob")).ifPresent(qos::setMinJob);
        limits(entry, "grp%s", "grp%s").ifPresent(qos::setTotal);
        limits(entry, "max%spu", "max%speruser").ifPresent(qos::setPerUser);
        limits(entry, "max%spa", "max%speraccount").ifPresent(qos::setPerTenant);
        boolean boundsOneJob = qos.getMaxTimeLimitMillis() != 0
                || qos.hasMaxJob()
                || qos.hasMinJob()
                || Stream.of(qos.getTotal(), qos.getPerUser(), qos.getPerTenant())
                        .anyMatch(limits ->
                                limits.getNodes() > 0 || limits.getAmounts().getSerializedSize() > 0);
        if (boundsOneJob && !entry.peek("flags").toLowerCase(Locale.ROOT).contains("denyonlimit")) {
            entry.report(
                    "denyonlimit",
                    "no",
                    "A job that exceeds a limit by itself is refused, where Slurm keeps it pending.");
        }
    }

    private TresList tres(Entry entry, String... keys) {
        if (!entry.peek("flags").toLowerCase(Locale.ROOT).contains("relative")
                || entry.take(keys).isEmpty()) {
            return TresList.take(entry, keys);
        }
        if (!entry.hasReported("flags")) {
            entry.report(
                    "flags",
                    "Relative",
                    "Its percentages become amounts of today's nodes. Change them when you add nodes.");
        }
        Set<String> nodes = conf.partitions().values().stream()
                .filter(partition -> partition.peek("qos").equalsIgnoreCase(entry.peek("name")))
                .findFirst()
                .map(partition -> conf.members(partition).nodes())
                .orElse(conf.featuresByNode().keySet());
        return TresList.takeRelative(entry, conf.hardware(nodes), keys);
    }

    private static Optional<JobSize> size(TresList tres) {
        return tres.isEmpty() ? Optional.empty() : Optional.of(tres.asJobSize());
    }

    /** Takes one set of limits from a row. {@code heading} and {@code alias} are patterns of the columns' names. */
    private Optional<ClassLimits> limits(Entry entry, String heading, String alias) {
        TresList tres = tres(entry, heading.formatted("tres"), alias.formatted("tres"));
        ClassLimits.Builder limits = ClassLimits.newBuilder().setNodes(tres.nodes());
        if (tres.amounts().getSerializedSize() > 0) {
            limits.setAmounts(tres.amounts());
        }
        entry.takeCount(heading.formatted("jobs"), alias.formatted("jobs")).ifPresent(limits::setRunningJobs);
        entry.takeCount(heading.formatted("submit"), alias.formatted("submitjobs"))
                .ifPresent(limits::setSubmittedJobs);
        return Optional.of(limits.build()).filter(any -> any.getSerializedSize() > 0);
    }

    /** Priority is strict here, so it is carried over only where it outweighs fair share in Slurm. */
    private void rank() {
        if (conf.weight("qos") > 0 && conf.weight("qos") >= conf.weight("fairshare")) {
            Map<String, Integer> stated = new TreeMap<>();
            rows.forEach((name, entry) ->
                    stated.put(name, entry.takeCount("priority").orElse(0)));
            List<Integer> levels = stated.values().stream().distinct().sorted().toList();
            stated.forEach(
                    (name, priority) -> get(name).setPriority(levels.indexOf(priority) * ClassImport.PRIORITY_STEP));
        }
        if (conf.peek("preempttype").endsWith("qos")) {
            rows.forEach(this::takeVictims);
            // A preemptor ranks above its victims, as in Slurm's queue.
            for (int round = 0; raisePreemptors(); round++) {
                if (round > rows.size()) {
                    throw CliException.usage("Preempt: QOS that preempt each other (expected: no cycle)");
                }
            }
        }
    }

    private void takeVictims(String name, Entry entry) {
        for (String victim : Values.list(entry.take("preempt").orElse("").toLowerCase(Locale.ROOT))) {
            Entry other = rows.get(victim);
            if (other == null || victim.equals(name)) {
                entry.report("preempt", victim, "It is no other QOS of the table.");
            } else if (PreemptMode.allowsPreemption(conf, other)) {
                get(victim).addPreemptedBy(get(name).getName());
            }
        }
    }

    private boolean raisePreemptors() {
        Map<String, JobClass.Builder> byName = new HashMap<>();
        classes.values().forEach(qos -> byName.put(qos.getName(), qos));
        boolean raised = false;
        for (JobClass.Builder victim : classes.values()) {
            for (String name : victim.getPreemptedByList()) {
                JobClass.Builder preemptor = Objects.requireNonNull(byName.get(name));
                if (preemptor.getPriority() <= victim.getPriority()) {
                    preemptor.setPriority(victim.getPriority() + ClassImport.PRIORITY_STEP);
                    raised = true;
                }
            }
        }
        return raised;
    }

    void reportRest() {
        for (Entry entry : rows.values()) {
            entry.take("descr", "description", "id");
            entry.takeIf("priority", "0");
            entry.takeIf("gracetime", "00:00:00");
            entry.takeIf("preemptmode", "cluster|off|requeue");
            entry.takeIf("usagefactor", "1(\\.0*)?");
            entry.takeList("flags").stream()
                    .filter(flag -> !flag.matches("(?i)denyonlimit|relative"))
                    .forEach(flag -> entry.report("flags", flag, Advice.ofQosFlag(flag.toLowerCase(Locale.ROOT))));
            entry.reportRest(this::reason);
        }
    }

    private String reason(String key) {
        if (key.matches("(max|min|grp).*") && !conf.enforces("limits")) {
            return NOT_ENFORCED;
        }
        return switch (key) {
            case "priority" ->
                "A class's priority would outrank fair share, which PriorityWeightQOS does not; set it if you want that.";
            case "preempt", "preemptmode" -> "It has no effect in Slurm either, with this PreemptType and PreemptMode.";
            default -> Advice.ofAccounting(key);
        };
    }
}
