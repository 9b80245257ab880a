package io.surestate.api;

import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.TaskGroup;
import java.util.Optional;

/**
 * The uid and the current group of the process that submits a job, which travel in a variable of the job. The client states
 * them, so a node may use them only to choose among the groups that the task's account has.
 */
public record SubmitterIds(long uid, long gid) {
    /** Holds {@code UID:GID}. */
    public static final String VARIABLE = "SSCTL_SUBMITTER_IDS";

    /** Empty if the variable is missing or malformed. */
    public static Optional<SubmitterIds> of(TaskGroup group) {
        return group.getEnvList().stream()
                .filter(variable -> variable.getName().equals(VARIABLE))
                .map(EnvVar::getValue)
                .filter(value -> value.matches("[0-9]{1,10}:[0-9]{1,10}"))
                .map(value -> value.split(":", -1))
                .map(ids -> new SubmitterIds(Long.parseLong(ids[0]), Long.parseLong(ids[1])))
                .findFirst();
    }

    /** Sets the variable, unless the group has it. */
    public void addTo(TaskGroup.Builder group) {
        if (group.getEnvList().stream().noneMatch(variable -> variable.getName().equals(VARIABLE))) {
            group.addEnvBuilder().setName(VARIABLE).setValue(uid + ":" + gid);
        }
    }
}
