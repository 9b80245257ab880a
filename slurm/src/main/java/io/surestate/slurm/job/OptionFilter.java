package io.surestate.slurm.job;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.surestate.api.JobClasses;
import io.surestate.api.JobFilters;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.JobFilter;
import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.slurm.account.QosColumns;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.batch.QosNames;
import io.surestate.slurm.options.OptionKey;
import io.surestate.slurm.options.SharedOption;
import io.surestate.slurm.options.SlurmOptions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the options by which squeue, sacct and scancel select jobs. The server gets a filter that lets through at least the jobs that
 * are wanted, and the tests here decide.
 */
public final class OptionFilter {
    private final ClusterQueries cluster;
    private final SlurmOptions options;
    private final UserFilter users;
    private final SetMultimap<String, String> nodesByAddress = HashMultimap.create();
    private final Map<String, String> qosByName = new HashMap<>();
    private @Nullable List<String> hosts;

    public OptionFilter(ClusterQueries cluster, SlurmOptions options) {
        this.cluster = cluster;
        this.options = options;
        this.users = new UserFilter(cluster);
    }

    /** Returns the server's filter for all options but {@code --state}, whose meaning differs between the commands. */
    public JobFilter.Builder forServer() {
        List<String> partitions = options.list(SharedOption.PARTITION.ifDeclared());
        Stream<String> qos = options.list(SharedOption.QOS.ifDeclared()).stream()
                .map(this::qos)
                .flatMap(name ->
                        Stream.of(name, name + JobClasses.QOS_SUFFIX, name.equals(QosColumns.NORMAL) ? "" : name));
        return JobFilter.newBuilder()
                .addAllOwners(limited(owners().orElse(List.of())))
                .addAllTenants(limited(options.list(SharedOption.ACCOUNT.ifDeclared()).stream()
                        .map(Names::ofAccount)
                        .toList()))
                .addAllSlurmNames(limited(options.list(SharedOption.NAME.ifDeclared())))
                // The partition that a script named is private, and others see it as this one.
                .addAllPartitions(limited(partitions.contains(JobFilters.ANY_PARTITION) ? List.of() : partitions))
                .addAllQos(limited(qos.distinct().toList()))
                .addAllNodes(limited(nodes()));
    }

    private String qos(String name) {
        return qosByName.computeIfAbsent(
                name, any -> QosNames.resolve(name, cluster.classes().values()));
    }

    private static Collection<String> limited(Collection<String> values) {
        return values.size() <= ApiLimits.FILTER_VALUES_MAX ? values : List.of();
    }

    private Optional<List<String>> owners() {
        if (options.has(SharedOption.ME.ifDeclared())) {
            return Optional.of(cluster.myOwners());
        }
        List<String> all = new ArrayList<>();
        for (String user : options.list(SharedOption.USER.ifDeclared())) {
            Optional<List<String>> owners = users.owners(user);
            if (owners.isEmpty()) {
                return owners;
            }
            all.addAll(owners.get());
        }
        return Optional.of(all);
    }

    /** Returns the states of {@code --state}, or else all. */
    List<SlurmState> states() {
        return options.get(SharedOption.STATE.ifDeclared(), SlurmState::parse).orElse(List.of(SlurmState.values()));
    }

    /** Returns the test of all options, in which {@code --state} means the present state. */
    public Predicate<JobRecord> all() {
        Set<SlurmState> states = Set.copyOf(states());
        Predicate<JobRecord> inState = row -> states.contains(row.state()) || states.contains(row.shownState());
        return inState.and(ofJob()).and(ofNodes());
    }

    /** Returns the test of the options that hold for all runs of a job or for none. */
    Predicate<JobRecord> ofJob() {
        boolean mine = options.has(SharedOption.ME.ifDeclared());
        Predicate<JobRecord> owned = row -> !mine || cluster.isMine(row.job());
        return owned.and(anyOf(SharedOption.USER.ifDeclared(), (user, row) -> users.owns(user, row.job())))
                .and(anyOf(
                        SharedOption.NAME.ifDeclared(), (name, row) -> name.equals(ClusterQueries.nameOf(row.job()))))
                .and(anyOf(
                        SharedOption.ACCOUNT.ifDeclared(),
                        (name, row) -> Names.ofAccount(name).equals(row.job().getTenant())))
                .and(anyOf(
                        SharedOption.QOS.ifDeclared(), (name, row) -> qos(name).equals(JobColumns.qos(row))))
                .and(anyOf(
                        SharedOption.PARTITION.ifDeclared(),
                        (name, row) -> Values.list(JobColumns.partition(row)).contains(name)));
    }

    private Predicate<JobRecord> anyOf(OptionKey option, BiPredicate<String, JobRecord> matches) {
        List<String> values = options.list(option);
        return options.has(option) ? row -> values.stream().anyMatch(value -> matches.test(value, row)) : row -> true;
    }

    /** Returns the test of {@code --nodelist}. */
    Predicate<JobRecord> ofNodes() {
        Set<String> nodes = nodes();
        return options.has(SharedOption.NODELIST.ifDeclared())
                ? row -> row.nodes().stream().anyMatch(nodes::contains)
                : row -> true;
    }

    private Set<String> nodes() {
        return hosts().stream()
                .flatMap(host -> Stream.concat(Stream.of(host), nodesOf(host)))
                .collect(Collectors.toSet());
    }

    private List<String> hosts() {
        if (hosts == null) {
            hosts = options.readingFilesOf(cluster.caller()).hosts(SharedOption.NODELIST.ifDeclared());
        }
        return hosts;
    }

    /** Returns the node with this name, or else those with this address, by which a job's variables name its nodes. */
    private Stream<String> nodesOf(String host) {
        if (nodesByAddress.isEmpty()) {
            cluster.hardware().forEach((name, node) -> nodesByAddress.put(node.getAddress(), name));
        }
        return cluster.hardware().containsKey(host) ? Stream.of(host) : nodesByAddress.get(host).stream();
    }

    /** Refuses the unknown nodes of {@code --nodelist}. It is not for sacct, whose jobs may have run on removed nodes. */
    public void checkNodes() {
        hosts().stream()
                .filter(host -> nodesOf(host).findAny().isEmpty())
                .findFirst()
                .ifPresent(host -> {
                    throw CliException.refused(
                            "NOT_FOUND: Invalid node name " + (host.matches("[\\w.:-]+") ? host : Names.shown(host)));
                });
    }
}
