package io.surestate.scheduler.filter;

import io.surestate.api.Words;
import io.surestate.api.v1.DataSetSize;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TaskGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
