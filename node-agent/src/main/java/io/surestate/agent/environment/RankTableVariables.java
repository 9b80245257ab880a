package io.surestate.agent.environment;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the variables that name a gang's rank table. With {@code RANK_TABLE_FILE}, torch_npu builds its default communicator
 * from the whole table, whatever its world size (ProcessGroupHCCL.cpp), so a gang of several worlds would hang. Pure.
 */
final class RankTableVariables {
    private static final String OWN = "SURESTATE_RANK_TABLE";

    /** MindSpore reads it too. It would prefer MINDSPORE_HCCL_CONFIG_PATH to a script's own table, so that is never set. */
    private static final String HCCL = "RANK_TABLE_FILE";

    /** The name in MindIE before 2.1, which torch_npu ignores. */
    private static final String MINDIE = "RANKTABLEFILE";

    private static final String REQUEST = "SSCTL_RANK_TABLE";

    private RankTableVariables() {}

    static List<String> names(DesiredTask task, long ranks) {
        TaskGroup group = task.getGroup();
        if (value(group, HCCL).isPresent() || value(group, MINDIE).isPresent()) {
            return List.of(OWN);
        }
        return isRequested(group) || isOneWorld(task, ranks) ? List.of(OWN, MINDIE, HCCL) : List.of(OWN, MINDIE);
    }

    /** A batch script is a word of the command. */
    private static boolean isRequested(TaskGroup group) {
        return value(group, REQUEST).equals(Optional.of("1"))
                || group.getCommandList().stream().anyMatch(word -> word.contains(HCCL));
    }

    /** Whether the gang is one group that declares a process for each NPU. */
    private static boolean isOneWorld(DesiredTask task, long ranks) {
        TaskGroup group = task.getGroup();
        long perTask = value(group, "PET_NPROC_PER_NODE")
                .filter(text -> text.matches("[0-9]{1,4}"))
                .map(Long::valueOf)
                .orElse(1L);
        long processes = BatchSupervisor.runs(group) ? BatchSupervisor.tasks(group) : group.getCount() * perTask;
        return group.getCount() == task.getGang().getTasks() && processes == ranks;
    }

    private static Optional<String> value(TaskGroup group, String name) {
        return group.getEnvList().stream()
                .filter(variable -> variable.getName().equals(name))
                .map(EnvVar::getValue)
                .findFirst();
    }
}
