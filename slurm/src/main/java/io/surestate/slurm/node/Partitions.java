package io.surestate.slurm.node;

import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeUsage;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Session;
import io.surestate.slurm.batch.JobClassList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the partitions that Slurm's commands show: the job classes with nodes or, in a cluster that has none, each pool and
 * {@code all}.
 *
 * @param classes has the job classes by name, including the QOS
 * @param areClasses whether one of them is a partition
 */
public record Partitions(SortedMap<String, JobClass> classes, boolean areClasses) {
    public static final String ALL = "all";

    public static Partitions of(Session session) {
        SortedMap<String, JobClass> classes = JobClassList.of(session);
        return new Partitions(classes, classes.values().stream().anyMatch(one -> !one.getQos()));
    }

    /** Returns whether the entry only stands for a partition without nodes. */
    static boolean isPlaceholder(NodeLists.Entry entry) {
        return entry.node().getName().isEmpty();
    }

    /** Returns a placeholder for each partition that has none of these nodes. */
    public Stream<NodeLists.Entry> placeholders(List<NodeLists.Entry> nodes) {
        Set<String> used =
                nodes.stream().flatMap(entry -> namesOf(entry).stream()).collect(Collectors.toSet());
        return classes.values().stream()
                .filter(one -> !one.getQos() && !used.contains(one.getName()))
                .map(one -> new NodeLists.Entry(
                        Node.newBuilder()
                                .setSpec(NodeSpec.newBuilder().addJobClasses(one.getName()))
                                .build(),
                        NodeUsage.getDefaultInstance()));
    }

    /** A node of a pool is shown in that alone, although {@code all} has it too. */
    public List<String> namesOf(NodeLists.Entry entry) {
        NodeSpec node = entry.node().getSpec();
        return areClasses() ? node.getJobClassesList() : List.of(node.getPool().isEmpty() ? ALL : node.getPool());
    }

    /** Returns the node once for each of its partitions, as if it were in no other. */
    public Stream<NodeLists.Entry> split(NodeLists.Entry entry) {
        if (!areClasses()) {
            return Stream.of(entry);
        }
        return namesOf(entry).stream().map(name -> {
            Node.Builder node = entry.node().toBuilder();
            node.getSpecBuilder().clearJobClasses().addJobClasses(name);
            return new NodeLists.Entry(node.build(), entry.usage());
        });
    }

    /** Returns the rules of the node's first partition. */
    public JobClass rules(NodeLists.Entry entry) {
        return rules(namesOf(entry).stream().findFirst().orElse(""));
    }

    /** Returns the rules of a partition. A pool has none. */
    JobClass rules(String name) {
        return areClasses() && classes.containsKey(name)
                ? Objects.requireNonNull(classes.get(name))
                : JobClass.newBuilder()
                        .setName(name)
                        .setIsDefault(!areClasses() && name.equals(ALL))
                        .build();
    }
}
