package io.surestate.agent.environment;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Chooses the variables that name a gang's rank table. With {@code RANK_TABLE_FILE}, torch_npu builds its default communicator
 * from the whole table, whatever its world size (ProcessGroupHCCL.cpp), so a gang of several worlds would hang. Pure.
 */
final class RankTableVariables {
    private static final String OWN = "SURESTATE_RANK_TABLE";

    /** MindSpore reads it too. It would prefer MINDSPORE_HCCL_CONFIG_PATH to a script's own table, so that is never set. */
    private static final String HCCL = "RANK_TABLE_FILE";

    /** This is the name in MindIE before 2.1, which torch_npu ignores. */
    private static final String MINDIE = "RANKTABLEFILE";

    private static final String REQUEST = "SSCTL_RANK_TABLE";

    /** These programs form a world on each node, or one of their own choosing, and need no table. */
    private static final Pattern OWN_WORLDS = Pattern.compile("\\bray\\s+(start|symmetric-run)\\b|\\bvllm\\s+serve\\b");

    private RankTableVariables() {}

    static List<String> names(DesiredTask task, long ranks) {
        TaskGroup group = task.getGroup();
        if (value(group, HCCL).isPresent() || value(group, MINDIE).isPresent()) {
            return List.of(OWN);
        }
        return isWanted(task, ranks) ? List.of(OWN, MINDIE, HCCL) : List.of(OWN, MINDIE);
    }

    /** A launcher in a file of its own cannot be recognized, so a gang is one world unless something shows that it is not. */
    private static boolean isWanted(DesiredTask task, long ranks) {
        TaskGroup group = task.getGroup();
        Optional<String> request = value(group, REQUEST).filter(text -> text.matches("[01]"));
        if (request.isPresent()) {
            return request.get().equals("1");
        }
        // A batch script is a word of the command.
        String command = String.join(" ", group.getCommandList());
        if (command.contains(HCCL)) {
            return true;
        }
        if (group.getCount() != task.getGang().getTasks()) {
            return false;
        }
        Optional<Long> perTask = value(group, "PET_NPROC_PER_NODE")
                .filter(text -> text.matches("[0-9]{1,4}"))
                .map(Long::valueOf);
        boolean isScript = BatchSupervisor.runs(group);
        long processes = isScript ? BatchSupervisor.tasks(group) : group.getCount() * perTask.orElse(1L);
        // Only the tasks of a service drain.
        boolean isOtherWorld = (perTask.isPresent() && !isScript)
                || task.getDrains()
                || OWN_WORLDS.matcher(command).find();
        return processes == ranks || !isOtherWorld;
    }

    private static Optional<String> value(TaskGroup group, String name) {
        return group.getEnvList().stream()
                .filter(variable -> variable.getName().equals(name))
                .map(EnvVar::getValue)
                .findFirst();
    }
}
