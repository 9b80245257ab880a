package io.surestate.statemachine.state;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Maps a job's tasks to list positions: groups in spec order, then by index. Immutable. */
final class TaskLayout {
    private record Span(int first, int count) {}

    private final TreeMap<String, Span> spans = new TreeMap<>();
    private final int size;

    /** These are the ascending positions of the two kinds of tasks, if the job has independent ones. */
    private final int[] gangPositions;

    private final int[] independentPositions;

    /** An array has no tasks; its elements have. */
    TaskLayout(Job job) {
        BitSet independent = new BitSet();
        int next = 0;
        for (TaskGroup group : job.getStatus().hasArray()
                ? List.<TaskGroup>of()
                : job.getSpec().getGroupsList()) {
            spans.put(group.getName(), new Span(next, group.getCount()));
            independent.set(next, next + group.getCount(), GroupSize.independent(group));
            next += group.getCount();
        }
        size = next;
        independentPositions = independent.stream().toArray();
        gangPositions = IntStream.range(0, independent.isEmpty() ? 0 : size)
                .filter(position -> !independent.get(position))
                .toArray();
    }

    boolean hasIndependent() {
        return independentPositions.length > 0;
    }

    boolean isIndependent(int position) {
        return Arrays.binarySearch(independentPositions, position) >= 0;
    }

    /** Returns a view of the independent tasks among all of the job, or of its gang. */
    List<Task> select(List<Task> tasks, boolean independents) {
        if (!hasIndependent()) {
            return independents ? List.of() : tasks;
        }
        int[] positions = independents ? independentPositions : gangPositions;
        return new AbstractList<>() {
            @Override
            public Task get(int index) {
                return tasks.get(positions[index]);
            }

            @Override
            public int size() {
                return positions.length;
            }
        };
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
