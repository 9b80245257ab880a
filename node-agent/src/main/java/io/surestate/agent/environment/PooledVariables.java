package io.surestate.agent.environment;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.FabricPoolType;
import java.util.Locale;
import java.util.Optional;

/** The variables that tell a task of its pooled amounts, such as {@code SURESTATE_POOLED_STORAGE_PATH}. Pure. */
public final class PooledVariables {
    /** The member of an attach hook's answer that names the NUMA node of pooled memory. */
    public static final String NUMA_NODE = "numaNode";

    private PooledVariables() {}

    /** Of a member of the hook's answer, which is in camel case. */
    public static String name(FabricPoolType type, String member) {
        return type.name().replace("FABRIC_POOL_TYPE", "SURESTATE_POOLED") + "_"
                + member.replaceAll("([a-z0-9])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT);
    }

    /** Where the task's pooled memory appeared. Only the agent sets variables with this prefix. */
    public static Optional<Integer> numaNode(DesiredTask task) {
        String name = name(FabricPoolType.FABRIC_POOL_TYPE_MEMORY, NUMA_NODE);
        return task.getGroup().getEnvList().stream()
                .filter(variable -> variable.getName().equals(name))
                .map(variable -> Integer.valueOf(variable.getValue()))
                .findFirst();
    }
}
