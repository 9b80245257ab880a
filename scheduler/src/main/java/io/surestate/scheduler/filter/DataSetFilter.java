package io.surestate.scheduler.filter;

import io.surestate.api.Words;
import io.surestate.api.v1.DataSetSize;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.statemachine.state.DataSetRooms;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * The part of a {@link FileSystemFilter} that keeps each task off the nodes without room for its data sets. Immutable.
 *
 * @param ofAll has the nodes that no group of the job can use
 * @param selectors has for each group the conditions that keep it off further nodes
 * @param nodes counts the nodes that some group cannot use
 * @param size is the largest that is known of a group's data sets
 */
public record DataSetFilter(Set<String> ofAll, Map<String, List<String>> selectors, int nodes, DataSetSize size) {
    public static final DataSetFilter NONE =
            new DataSetFilter(Set.of(), Collections.emptyMap(), 0, DataSetSize.getDefaultInstance());

    /** Holds the ids of one group's data sets, which may be none. */
    public record Need(String group, List<String> ids) {}

    /** Data sets that fit nowhere exclude no node. A node then measures them again, and the job fails if they are still too large. */
    public static DataSetFilter of(DataSetRooms rooms, List<Need> needs) {
        if (needs.isEmpty() || needs.stream().anyMatch(need -> !need.ids().isEmpty() && rooms.fitNowhere(need.ids()))) {
            return NONE;
        }
        Map<String, Set<String>> byGroup = new TreeMap<>();
        Set<String> ofAny = new TreeSet<>();
        DataSetSize largest = DataSetSize.getDefaultInstance();
        for (Need need : needs) {
            Set<String> lacking = rooms.lacking(need.ids());
            byGroup.put(need.group(), lacking);
            ofAny.addAll(lacking);
            DataSetSize size = rooms.sizeOf(need.ids());
            largest = size.getBytes() > largest.getBytes() ? size : largest;
        }
        Set<String> ofAll = new TreeSet<>(ofAny);
        byGroup.values().forEach(ofAll::retainAll);
        Map<String, List<String>> selectors = new TreeMap<>();
        byGroup.forEach((group, lacking) -> {
            if (lacking.size() > ofAll.size()) {
                selectors.put(
                        group,
                        lacking.stream()
                                .filter(node -> !ofAll.contains(node))
                                .map(node -> "name!=" + node)
                                .toList());
            }
        });
        return ofAny.isEmpty() ? NONE : new DataSetFilter(ofAll, selectors, ofAny.size(), largest);
    }

    public boolean isActive() {
        return nodes > 0;
    }

    /** Returns the requests with the {@link #selectors} after those of their groups, unless they are there already. */
    public List<JobSpec> narrow(List<JobSpec> requests) {
        return edit(widen(requests), TaskGroup.Builder::addAllNodeSelector);
    }

    /** Undoes {@link #narrow}. */
    public List<JobSpec> widen(List<JobSpec> requests) {
        return edit(requests, (group, added) -> {
            List<String> all = List.copyOf(group.getNodeSelectorList());
            int own = all.size() - added.size();
            if (own >= 0 && all.subList(own, all.size()).equals(added)) {
                group.clearNodeSelector().addAllNodeSelector(all.subList(0, own));
            }
        });
    }

    private List<JobSpec> edit(List<JobSpec> requests, BiConsumer<TaskGroup.Builder, List<String>> change) {
        if (selectors.isEmpty()) {
            return requests;
        }
        List<JobSpec> edited = new ArrayList<>();
        for (JobSpec request : requests) {
            JobSpec.Builder spec = request.toBuilder();
            spec.getGroupsBuilderList()
                    .forEach(group -> change.accept(group, selectors.getOrDefault(group.getName(), List.of())));
            edited.add(spec.build());
        }
        return edited;
    }

    String reason() {
        return Words.counted(nodes, "node") + (nodes == 1 ? " has" : " have") + " no room for its data sets"
                + (size.getBytes() <= 1
                        ? ""
                        : " of " + Words.bytes(size.getBytes()) + " in " + Words.counted(size.getFiles(), "file"));
    }
}
