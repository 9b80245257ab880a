package io.surestate.statemachine.state;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;

/** Maps a job's tasks to list positions: groups in spec order, then by index. Immutable. */
final class TaskLayout {
    private record Span(int first, int count) {}

    private final TreeMap<String, Span> spans = new TreeMap<>();
    private final int size;

    /** An array has no tasks; its elements have. */
    TaskLayout(Job job) {
        int next = 0;
        for (TaskGroup group : job.getStatus().hasArray()
                ? List.<TaskGroup>of()
                : job.getSpec().getGroupsList()) {
            spans.put(group.getName(), new Span(next, group.getCount()));
            next += group.getCount();
        }
        size = next;
    }

    int size() {
        return size;
    }

    OptionalInt position(String group, int index) {
        Span span = spans.get(group);
        return span == null || index < 0 || index >= span.count()
                ? OptionalInt.empty()
                : OptionalInt.of(span.first() + index);
    }
}
