package io.surestate.slurm.migrate;

import io.surestate.api.HostPattern;
import io.surestate.api.HostRanges;
import io.surestate.api.Names;
import io.surestate.api.limits.JobClassLimits;
import io.surestate.api.v1.JobClass;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts Slurm's partitions to job classes. Single use. */
final class PartitionImport {
    /** Splits a host list at the commas outside of brackets. */
    private static final Pattern HOST_PATTERN = Pattern.compile("[^,\\[]+(?:\\[[^]]*])?");

    /** This stands for nodes that no line names, which may be in any other partition too. */
    private static final String ANY_NODE = "*";

    private static final String CLOSED = " Only the admin may use the partition until you set its allow.";

    private final SlurmConfFile conf;
    private final Map<String, JobClass.Builder> qos;
    private final Optional<Association> accounts;
    private final List<Partition> partitions = new ArrayList<>();

    private record Partition(Entry entry, JobClass.Builder rules, Set<String> nodes, int tier) {
        boolean overlaps(Partition other) {
            return nodes.contains(ANY_NODE)
                    || other.nodes.contains(ANY_NODE)
                    || !Collections.disjoint(nodes, other.nodes);
        }
    }

    /**
     * Prepares the conversion of the partitions in the file.
     *
     * @param qos has the QOS by Slurm's name, with their limits and priorities
     */
    PartitionImport(SlurmConfFile conf, Map<String, JobClass.Builder> qos, Optional<Association> accounts) {
        this.conf = conf;
        this.qos = qos;
        this.accounts = accounts;
    }

    List<JobClass> classes() {
        conf.partitions().forEach(this::add);
        // Of several defaults, Slurm takes the last.
        partitions.stream()
                .filter(one -> one.entry.takeFlag("default"))
                .reduce((earlier, later) -> later)
                .ifPresent(one -> one.rules.setIsDefault(true));
        rank();
        partitions.forEach(one -> reportRest(one.entry));
        return partitions.stream().map(one -> one.rules.build()).toList();
    }

    private void add(String name, Entry entry) {
        if (!ClassImport.take(entry, "partitionname", name)) {
            return;
        }
        SlurmConfFile.Members members = conf.members(entry);
        Set<String> nodes = members.nodes();
        JobClass.Builder rules = JobClass.newBuilder().setName(name);
        entry.take("nodes");
        if (conf.hasDynamicNodes() && members.all()) {
            nodes = Set.of(ANY_NODE);
        } else if (conf.hasDynamicNodes()
                && nodes.isEmpty()
                && !members.features().isEmpty()) {
            rules.addNodeSelector(String.join("|", members.features()));
            nodes = Set.of(ANY_NODE);
        } else if (nodes.isEmpty()) {
            entry.report(
                    "nodes", "The partition is left out, since it has no nodes. Name them, or ALL, and import again.");
            return;
        } else {
            takeNodes(entry, rules, members);
        }
        takeExclusive(entry, rules);
        takePartitionQos(entry, rules);
        takeLimits(entry, rules);
        takeAccess(entry, rules);
        partitions.add(new Partition(
                entry, rules, nodes, entry.takeCount("prioritytier", "priority").orElse(1)));
    }

    private void takeNodes(Entry entry, JobClass.Builder rules, SlurmConfFile.Members members) {
        Set<String> nodes = members.nodes();
        List<String> undefined = nodes.stream()
                .filter(node -> !conf.featuresByNode().containsKey(node))
                .toList();
        if (!undefined.isEmpty()) {
            entry.report("nodes", HostRanges.of(undefined), "They are carried over, but no NodeName line has them.");
        }
        if (conf.hasDynamicNodes() && !members.features().isEmpty()) {
            entry.report(
                    "nodes",
                    "Only the nodes that a line names are carried over. Add dynamic ones to the class's nodes.");
        }
        HOST_PATTERN
                .matcher(HostRanges.of(List.copyOf(nodes)))
                .results()
                .forEach(hosts -> rules.addNodes(hosts.group()));
        rules.getNodesList().stream()
                .filter(hosts -> !HostPattern.isValid(hosts))
                .findFirst()
                .ifPresent(hosts -> {
                    throw Values.bad(entry.field("Nodes"), hosts, "names of letters, digits and .-_");
                });
    }

    private void takePartitionQos(Entry entry, JobClass.Builder rules) {
        String name = entry.take("qos").orElse("").toLowerCase(Locale.ROOT);
        JobClass.Builder attached = qos.get(name);
        if (attached == null) {
            if (!name.isEmpty()) {
                entry.report("qos", "The table that --qos names lacks it.");
            }
            return;
        }
        JobClass limits = attached.clone()
                .clearName()
                .clearQos()
                .clearIsDefault()
                .clearDefaultFor()
                .clearAllow()
                .clearPriority()
                .clearPreemptedBy()
                .build();
        rules.mergeFrom(limits);
        if (limits.getSerializedSize() > 0) {
            entry.report(
                    "qos",
                    "Its limits are carried over. They count this partition's jobs alone, and those of a job's own QOS apply too.");
        }
    }

    private void takeLimits(Entry entry, JobClass.Builder rules) {
        long longest = entry.takeMillis("maxtime");
        int fewestNodes = entry.takeCount("minnodes").orElse(0);
        int mostNodes = entry.takePositive("maxnodes").orElse(0);
        rules.setMaxTimeLimitMillis(lower(rules.getMaxTimeLimitMillis(), longest));
        long usual = entry.takeMillis("defaulttime");
        rules.setDefaultTimeLimitMillis(usual == 0 ? 0 : lower(usual, rules.getMaxTimeLimitMillis()));
        if (usual == 0 && longest > 0 && qos.values().stream().anyMatch(one -> one.getMaxTimeLimitMillis() > longest)) {
            entry.report(
                    "defaulttime",
                    "NONE",
                    "A job without a time limit gets at most MaxTime. Slurm may give it the longer MaxWall of its QOS, and not run it.");
        }
        if (fewestNodes > Math.max(1, rules.getMinJob().getNodes())) {
            rules.getMinJobBuilder().setNodes(fewestNodes);
        }
        if (mostNodes > 0) {
            rules.getMaxJobBuilder()
                    .setNodes((int) lower(mostNodes, rules.getMaxJob().getNodes()));
        }
        if ((longest > 0 || fewestNodes > 1 || mostNodes > 0)
                && conf.peek("enforcepartlimits").matches("|no|false|0")) {
            entry.report(
                    "enforcepartlimits", "no", "A job beyond its limits is refused, where Slurm keeps it pending.");
        }
        Optional<Integer> ofCluster = conf.setting("defmempercpu").takeCount("defmempercpu");
        entry.takeCount("defmempercpu")
                .or(() -> ofCluster)
                .ifPresent(mebibytes -> rules.setDefaultMemoryPerCpuBytes(mebibytes * Values.MEBIBYTE));
        boolean hasOtherDefault = Stream.of("defmempernode", "defmempergpu")
                .anyMatch(key -> !(entry.peek(key) + conf.peek(key)).isEmpty());
        if (rules.getDefaultMemoryPerCpuBytes() == 0
                && !hasOtherDefault
                && !rules.getExclusive()
                && conf.peek("selecttypeparameters").contains("memory")) {
            entry.report(
                    "defmempercpu",
                    "UNLIMITED",
                    "A job that states no memory gets up to 1 GiB for each CPU, not the node's. Set defaultMemoryPerCpu in the class.");
        }
    }

    /** Returns the lower of two limits, where 0 means no limit. */
    private static long lower(long one, long other) {
        return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
    }

    /** As in Slurm, a list of allowed names makes the denied ones irrelevant. A rule that is lost closes the partition. */
    private void takeAccess(Entry entry, JobClass.Builder rules) {
        List<String> allowed = tenants(entry, "allowaccounts");
        List<String> denied = tenants(entry, "denyaccounts");
        if (!allowed.isEmpty()) {
            rules.getAllowBuilder().addAllTenants(allowed);
        } else if (!denied.isEmpty()) {
            rules.getDenyBuilder().addAllTenants(denied);
        }
        takeQosLists(entry, rules);
        if (!names(entry, "allowgroups").isEmpty()) {
            entry.report("allowgroups", "A class admits tenants and users, not Unix groups." + CLOSED);
            rules.setAllow(ClassImport.ONLY_ADMIN);
        }
        if (entry.takeFlag("rootonly")) {
            rules.setAllow(ClassImport.ONLY_ADMIN);
        }
        if (!entry.take("state").orElse("up").equalsIgnoreCase("up")) {
            entry.report("state", "The class refuses all jobs until you remove its total.submittedJobs.");
            rules.getTotalBuilder().setSubmittedJobs(0);
        }
    }

    private void takeQosLists(Entry entry, JobClass.Builder rules) {
        List<String> allowed = names(entry, "allowqos");
        List<String> denied = names(entry, "denyqos");
        if (allowed.isEmpty() && denied.isEmpty()) {
            return;
        }
        qos.forEach((name, one) -> {
            if (allowed.isEmpty() ? !denied.contains(name) : allowed.contains(name)) {
                rules.addAllowQos(one.getName());
            }
        });
        if (rules.getAllowQosCount() == 0) {
            entry.report(
                    allowed.isEmpty() ? "denyqos" : "allowqos",
                    "The table that --qos names has no QOS for it." + CLOSED);
            rules.setAllow(ClassImport.ONLY_ADMIN);
        }
    }

    /** Returns the names in lower case, or none for ALL. */
    private static List<String> names(Entry entry, String key) {
        List<String> names = Values.list(entry.take(key).orElse("").toLowerCase(Locale.ROOT));
        return names.contains("all") ? List.of() : names;
    }

    private List<String> tenants(Entry entry, String key) {
        List<String> tenants = names(entry, key).stream().map(Names::ofAccount).toList();
        tenants.forEach(name -> Names.subdomainProblem(entry.field(key), name).ifPresent(problem -> {
            throw CliException.usage(problem + "; rename it in this file");
        }));
        accounts.stream()
                .flatMap(Association::subtree)
                .filter(one -> !one.isUser() && one.parent.isPresent() && tenants.contains(one.tenant))
                .filter(one ->
                        one.children.stream().anyMatch(child -> !child.isUser() && !tenants.contains(child.tenant)))
                .forEach(one -> entry.report(
                        key,
                        one.tenant,
                        "It is carried over, and covers the accounts below, which older Slurm does not."));
        return tenants;
    }

    /** A tier outranks every QOS. */
    private void rank() {
        List<Integer> tiers =
                partitions.stream().map(Partition::tier).distinct().sorted().toList();
        int step = ClassImport.PRIORITY_STEP
                + qos.values().stream()
                        .mapToInt(JobClass.Builder::getPriority)
                        .max()
                        .orElse(0);
        if ((long) step * tiers.size() > JobClassLimits.PRIORITY_ABSOLUTE_MAX) {
            throw CliException.usage("PriorityTier: " + tiers.size()
                    + " different values (expected: tiers times QOS priorities of at most "
                    + JobClassLimits.PRIORITY_ABSOLUTE_MAX / ClassImport.PRIORITY_STEP + ")");
        }
        for (Partition one : partitions) {
            one.rules.setPriority(tiers.indexOf(one.tier) * step);
            List<String> above = partitions.stream()
                    .filter(other -> other.tier > one.tier && other.overlaps(one))
                    .map(other -> other.rules.getName())
                    .toList();
            if (conf.peek("preempttype").endsWith("partition_prio")
                    && !above.isEmpty()
                    && PreemptMode.allowsPreemption(conf, one.entry)) {
                one.rules.addAllPreemptedBy(above);
            }
        }
    }

    /** Gives whole nodes where Slurm does. */
    private void takeExclusive(Entry entry, JobClass.Builder rules) {
        String key = entry.peek("oversubscribe").isEmpty() ? "shared" : "oversubscribe";
        String sharing = entry.peek(key).toLowerCase(Locale.ROOT);
        rules.setExclusive(sharing.equals("exclusive")
                || (conf.peek("selecttype").endsWith("linear") && !sharing.matches("force(?!:1$).*")));
        entry.takeIf(key, "no|exclusive");
        if (entry.takeFlag("exclusiveuser") && !rules.getExclusive()) {
            rules.setExclusive(true);
            entry.report(
                    "exclusiveuser",
                    "Each job gets whole nodes, so a user's own jobs do not share one. Remove exclusive from the class if that wastes too much.");
        }
        if (entry.takeFlag("exclusivetopo")) {
            rules.setExclusive(true);
            entry.report(
                    "exclusivetopo",
                    "Each job gets whole nodes, but others may run in its block. Tell users to request whole blocks.");
        }
    }

    private static void reportRest(Entry entry) {
        if (entry.peek("preemptmode").matches("(?i).*gang.*") && !entry.hasReported("preemptmode")) {
            entry.report("preemptmode", Advice.SHARED_CORES);
        }
        entry.take("preemptmode");
        Stream.of("hidden", "disablerootjobs", "reqresv", "lln", "powerdownonidle")
                .forEach(key -> entry.takeIf(key, "no"));
        Stream.of("gracetime", "overtimelimit", "maxmempercpu", "maxmempernode", "maxcpuspernode", "maxcpuspersocket")
                .forEach(key -> entry.takeIf(key, key.startsWith("max") ? "unlimited|infinite" : "0"));
        entry.takeIf("allocnodes", "all");
        ClusterSettings.reportUnits(entry);
        entry.reportRest(Advice::ofPartition);
    }
}
