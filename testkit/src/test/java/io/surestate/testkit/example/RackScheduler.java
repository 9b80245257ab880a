package io.surestate.testkit.example;

import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.client.scheduler.Node;
import io.surestate.client.scheduler.PendingJob;
import io.surestate.client.scheduler.Round;
import io.surestate.client.scheduler.Scheduler;
import io.surestate.client.scheduler.Task;
import io.surestate.client.scheduler.TopologyDomain;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/** Packs jobs of one rigid group by rack, as {@code rack_pack.py} does. */
public final class RackScheduler {
    private RackScheduler() {}

    public static void main(String[] args) {
        Scheduler.run("rack-pack", round -> round.jobs().forEach(job -> schedule(round, job)));
    }

    private static void schedule(Round round, PendingJob job) {
        TaskGroup group = job.message().getSpec().getGroups(0);
        if (!Set.of("", "node").contains(group.getTopology().getSpread())) {
            round.leavePending(job, "rack-pack spreads only over nodes");
            return;
        }
        Set<String> levels = new TreeSet<>(job.requiredLevels());
        levels.addAll(job.tasks().get(0).requiredLevels());
        List<TopologyDomain> fullestFirst = sorted(round.domains(), TopologyDomain::deviceMilli);
        for (TopologyDomain domain : sorted(fullestFirst, one -> one.leaves().size())) {
            if (domain.levels().containsAll(levels)) {
                List<Task> tasks = job.tasks();
                for (TopologyDomain rack : sorted(domain.leaves(), one -> -one.deviceMilli())) {
                    tasks = fill(round, tasks, group.getTopology(), rack);
                }
                if (tasks.isEmpty()) {
                    return;
                }
            }
            round.leavePending(job, "no " + String.join(" and ", levels) + " has room");
        }
    }

    private static List<Task> fill(Round round, List<Task> tasks, Topology rules, TopologyDomain rack) {
        int perNode = rules.getSpread().isEmpty() ? tasks.size() : Math.max(1, rules.getMaxPerDomain());
        int placed = 0;
        for (Node node : sorted(rack.nodes(), Node::deviceMilli)) {
            int end = Math.min(placed + perNode, tasks.size());
            while (placed < end && node.fits(tasks.get(placed))) {
                round.place(tasks.get(placed++), node);
            }
        }
        int kept = placed - placed % Math.max(1, rules.getSliceTasks());
        tasks.subList(kept, placed).forEach(round::unplace);
        return tasks.subList(kept, tasks.size());
    }

    private static <T> List<T> sorted(List<T> all, ToLongFunction<T> key) {
        return all.stream().sorted(Comparator.comparingLong(key)).toList();
    }
}
