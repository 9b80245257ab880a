package io.surestate.scheduler.summary;

import io.surestate.api.GroupSize;
import io.surestate.api.HostRanges;
import io.surestate.api.field.Spreads;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.DueService;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobDomain;
import io.surestate.api.v1.JobPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.usage.FewestDomains;
import io.surestate.scheduler.fabric.Fabric;
import io.surestate.scheduler.gang.GroupRequest;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the domains of a job, whether it has more than it needs, and which of its constraints no longer hold. Thread-safe. */
public final class JobPlacements {
    private static final int VIOLATIONS_MAX = 10;
    private static final int PATHS_MAX = 4;

    private final FewestDomains fewest = new FewestDomains();
    private OptionalLong shownInventory = OptionalLong.empty();

    /** Returns nothing unless one of the tasks is in a domain. */
    public Optional<JobPlacement> of(ClusterState state, Job job, List<Task> tasks) {
        return of(state, job, tasks, nodes -> Optional.empty());
    }

    /** Also says which nodes of a live job are due for service at this timestamp. */
    public Optional<JobPlacement> of(ClusterState state, Job job, List<Task> tasks, long now) {
        return of(state, job, tasks, new DueServices(state, now)::of);
    }

    private Optional<JobPlacement> of(
            ClusterState state, Job job, List<Task> tasks, Function<List<String>, Optional<DueService>> due) {
        boolean live = job.getStatus().getFinishedMillis() == 0;
        List<Task> placed = tasks.stream()
                .filter(task -> live
                        ? !task.getLeaving()
                                && state.allocation(task.getNode(), task.getAllocationId())
                                        .isPresent()
                        : !task.getNode().isEmpty())
                .toList();
        if (!isInDomain(state, placed)) {
            return Optional.empty();
        }
        Map<String, List<Task>> byPath = grouped(placed, task -> DomainNames.text(domainsOf(state, task)));
        JobPlacement.Builder placement = JobPlacement.newBuilder();
        byPath.forEach((path, own) -> placement
                .addDomainsBuilder()
                .setPath(path)
                .setShortName(state.shortNames().of(path))
                .setTasks(own.size())
                .setImexChannel(own.stream()
                        .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()).stream())
                        .mapToInt(allocation -> allocation.getImexChannel().getNumber())
                        .max()
                        .orElse(0))
                .setNodes((int) own.stream().map(Task::getNode).distinct().count()));
        if (live && byPath.size() == 1) {
            placement.setFewestDomains(1);
        } else if (live) {
            Map<String, List<Task>> groups = grouped(placed, Task::getGroup);
            int needed = Math.min(byPath.size(), needed(state, job, groups));
            placement.setFewestDomains(needed).setSplit(needed > 0 && needed < byPath.size());
            violations(state, job.getSpec(), placed, groups)
                    .limit(VIOLATIONS_MAX)
                    .forEach(placement::addViolations);
        }
        if (live) {
            for (JobDomain.Builder domain : placement.getDomainsBuilderList()) {
                due.apply(byPath.getOrDefault(domain.getPath(), List.of()).stream()
                                .map(Task::getNode)
                                .distinct()
                                .toList())
                        .filter(any -> !domain.getPath().isEmpty())
                        .ifPresent(domain::setDue);
            }
            NvlinkWarnings.ofChannel(state, job)
                    .filter(split -> placement.getViolationsCount() < VIOLATIONS_MAX)
                    .ifPresent(placement::addViolations);
            placement.addAllLinkConditions(NvlinkWarnings.ofNodes(state, placed));
        }
        return Optional.of(placement.build());
    }

    /** Returns whether the node of any of these tasks is in a domain. */
    public static boolean isInDomain(ClusterState state, List<Task> tasks) {
        return tasks.stream().anyMatch(task -> !domainsOf(state, task).isEmpty());
    }

    private static List<Domain> domainsOf(ClusterState state, Task task) {
        return state.node(task.getNode())
                .map(entry -> entry.node().getSpec().getDomainsList())
                .orElse(List.of());
    }

    private static <K extends Comparable<K>> Map<K, List<Task>> grouped(List<Task> tasks, Function<Task, K> key) {
        Map<K, List<Task>> groups = new TreeMap<>();
        tasks.forEach(task -> groups.computeIfAbsent(key.apply(task), first -> new ArrayList<>())
                .add(task));
        return groups;
    }

    /** An elastic group counts with the slices that it has. The result is 0 for a job that asks to be spread over domains. */
    private int needed(ClusterState state, Job job, Map<String, List<Task>> groups) {
        JobSpec.Builder present = JobFacts.needs(job.getSpec()).toBuilder();
        for (TaskGroup.Builder group : present.getGroupsBuilderList()) {
            if (Spreads.isOverDomains(group.getTopology())) {
                return 0;
            }
            int step = Math.max(1, group.getTopology().getSliceTasks());
            int slices = grouped(groups.getOrDefault(group.getName(), List.of()), task -> task.getIndex() / step)
                    .size();
            group.setCount(Math.max(GroupSize.min(group.build()), slices * step))
                    .clearMinCount()
                    .clearTargetCount();
        }
        PendingGang gang =
                new PendingGang(job.getUid(), 1, 1, state.accelerators().alternatives(present.build()), List.of());
        OptionalLong inventory = OptionalLong.of(inventoryHash(state));
        synchronized (fewest) {
            if (!inventory.equals(shownInventory)) {
                fewest.show(state);
                shownInventory = inventory;
            }
            return fewest.limit(gang, 1).domainsMax();
        }
    }

    /** Returns a number that changes with the hardware in service. Messages cache their hashes, so this is cheap. */
    private static long inventoryHash(ClusterState state) {
        long hash = 0;
        for (NodeEntry entry : state.nodes()) {
            hash = 31 * hash
                    + Objects.hash(
                            entry.node().getSpec(),
                            entry.schedulable(),
                            entry.attested(),
                            entry.node().getStatus().getQuarantinedCount(),
                            entry.deviceConditions().size());
        }
        return hash;
    }

    private static Stream<String> violations(
            ClusterState state, JobSpec spec, List<Task> placed, Map<String, List<Task>> groups) {
        List<Optional<String>> found = new ArrayList<>();
        GroupRequest.requiredLevels(spec.getTopology())
                .forEach(level -> found.add(violation(state, "the job", level, placed)));
        for (TaskGroup group : spec.getGroupsList()) {
            Topology topology = group.getTopology();
            String name = "group " + group.getName();
            List<Task> own = groups.getOrDefault(group.getName(), List.of());
            GroupRequest.requiredLevels(topology).forEach(level -> found.add(violation(state, name, level, own)));
            if (topology.getSliceTasks() > 1) {
                grouped(own, task -> task.getIndex() / topology.getSliceTasks())
                        .forEach((slice, members) -> found.add(
                                violation(state, "slice " + slice + " of " + name, topology.getSliceLevel(), members)));
            }
        }
        return found.stream().flatMap(Optional::stream);
    }

    private static Optional<String> violation(ClusterState state, String who, String level, List<Task> tasks) {
        Map<String, List<Task>> byPath = grouped(
                tasks, task -> Fabric.path(domainsOf(state, task), level).orElse("none"));
        return byPath.size() < 2
                ? Optional.empty()
                : Optional.of(byPath.entrySet().stream()
                        .limit(PATHS_MAX)
                        .map(part -> HostRanges.of(part.getValue().stream()
                                        .map(Task::getNode)
                                        .distinct()
                                        .sorted()
                                        .toList())
                                + " in " + state.shortNames().in(part.getKey()))
                        .collect(Collectors.joining(
                                ", ",
                                who + " needs one " + level + " domain, but now has ",
                                byPath.size() > PATHS_MAX ? " and more" : "")));
    }
}
