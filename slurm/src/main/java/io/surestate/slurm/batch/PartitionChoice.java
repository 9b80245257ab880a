package io.surestate.slurm.batch;

import io.surestate.api.Names;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.NodeSpec;
import io.surestate.command.CliException;
import io.surestate.command.input.Submitter;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Holds what {@code --partition} and {@code --qos} mean on a cluster. The servers decide whether the job may have its classes.
 *
 * @param jobClass has the partitions to ask for, separated by commas, or is empty for the default
 * @param pools the node pools that {@code --partition} names
 * @param partitions those that the job may get
 */
record PartitionChoice(String jobClass, String qos, List<String> pools, List<JobClass> partitions) {
    /** This stands for the default partition, as long as nothing needs its rules. */
    static final PartitionChoice DEFAULT = new PartitionChoice("", "", List.of(), List.of());

    static PartitionChoice of(SlurmOptions options, SbatchJob.ClusterFacts cluster, Submitter submitter) {
        Map<String, JobClass> classes = cluster.classes();
        List<String> named = options.list(JobOption.PARTITION);
        named.stream()
                .filter(name -> !name.equals("all")
                        && !classes.containsKey(name)
                        && !cluster.pools().contains(name))
                .findFirst()
                .ifPresent(name -> {
                    throw CliException.refused(
                                    "INVALID_ARGUMENT: " + Names.message("--partition", name, "one that sinfo lists"))
                            .inSlurm("invalid partition specified: " + name + ": Invalid partition name specified");
                });
        if (named.contains("all") && !classes.containsKey("all")) {
            named = List.of();
        }
        List<String> pools =
                named.stream().filter(name -> !classes.containsKey(name)).toList();
        List<String> others =
                named.stream().filter(name -> !pools.contains(name)).toList();
        if (classes.isEmpty()) {
            options.get(JobOption.QOS)
                    .ifPresent(name ->
                            submitter.warn("the cluster has no job classes, ignored: --qos " + Names.shown(name)));
            return new PartitionChoice("", "", pools, List.of());
        }
        List<JobClass> partitions = classes.values().stream()
                .filter(one ->
                        !one.getQos() && (others.isEmpty() ? one.getIsDefault() : others.contains(one.getName())))
                .sorted(Comparator.comparingInt(one -> others.indexOf(one.getName())))
                .toList();
        String qos = QosNames.resolve(options.get(JobOption.QOS).orElse(""), classes.values());
        return new PartitionChoice(String.join(",", others), qos, pools, partitions);
    }

    /** Returns whether the job may get this node. */
    boolean has(NodeSpec node) {
        return (pools.isEmpty() || pools.contains(node.getPool()))
                && (partitions.isEmpty()
                        || partitions.stream()
                                .anyMatch(one -> node.getJobClassesList().contains(one.getName())));
    }

    boolean limitsNodes() {
        return !pools.isEmpty() || !partitions.isEmpty();
    }

    /** Returns the least number of nodes, which is the smallest minimum of several partitions, or 0 if none is stated. */
    int minNodes() {
        return partitions.stream()
                .mapToInt(one -> one.getMinJob().getNodes())
                .min()
                .orElse(0);
    }
}
