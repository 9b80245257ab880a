package io.surestate.server.subsystem.stall;

import io.surestate.api.v1.ProcessState;
import io.surestate.api.v1.RankState;
import io.surestate.api.v1.SuspectRank;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.server.subsystem.stall.Diagnosis.Observed;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Concludes which ranks of a stalled job have exited, from those that its nodes have found. Pure. */
final class ExitedRanks {
    /** A task sets its variables itself, so a larger world is not believed. */
    private static final int WORLD_SIZE_MAX = 1 << 17;

    private static final RankState EXITED =
            RankState.newBuilder().setState(ProcessState.PROCESS_STATE_EXITED).build();

    private ExitedRanks() {}

    /** Returns the tasks that have succeeded while others of their group run. Other groups may be meant to end early. */
    static List<Observed> ofTasks(List<Task> tasks, List<Observed> found) {
        Set<String> groups = found.stream().map(one -> one.rank().getGroup()).collect(Collectors.toSet());
        List<Observed> exited = new ArrayList<>();
        int position = 0;
        for (Task task : tasks) {
            boolean succeeded = task.getState() == TaskState.TASK_STATE_SUCCEEDED
                    || task.getExitState() == TaskState.TASK_STATE_SUCCEEDED;
            if (succeeded && !task.getLeaving() && groups.contains(task.getGroup())) {
                exited.add(new Observed(
                        SuspectRank.newBuilder()
                                .setRank(position)
                                .setNode(task.getNode())
                                .setGroup(task.getGroup())
                                .setIndex(task.getIndex())
                                .build(),
                        EXITED));
            }
            position += task.getState() == TaskState.TASK_STATE_PENDING ? 0 : 1;
        }
        return exited;
    }

    /**
     * Returns the numbers that the launcher of the largest world gave out, and that no node has found.
     *
     * @param node the job's only one, or empty
     */
    static List<Observed> ofLauncher(List<Observed> found, String node) {
        int size =
                found.stream().mapToInt(one -> one.state().getWorldSize()).max().orElse(0);
        Set<Integer> present = found.stream()
                .filter(one -> one.state().getWorldSize() == size)
                .map(one -> one.rank().getRank())
                .collect(Collectors.toSet());
        return IntStream.range(0, size > WORLD_SIZE_MAX ? 0 : size)
                .filter(rank -> !present.contains(rank))
                .mapToObj(rank -> new Observed(
                        SuspectRank.newBuilder().setRank(rank).setNode(node).build(), EXITED))
                .toList();
    }
}
