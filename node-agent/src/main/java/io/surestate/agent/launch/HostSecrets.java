package io.surestate.agent.launch;

import io.surestate.agent.host.Accounts;
import io.surestate.agent.secret.SecretDirectory;
import io.surestate.agent.secret.SecretStore;
import io.surestate.agent.secret.TaskSecrets;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.SecretRef;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * The secrets of a task without an image. Its plan is on disk, so it names the files that hold them, and no value.
 *
 * @param fields for the launcher
 */
record HostSecrets(List<LaunchPlan.Field> fields) {
    private static final String CONTAINER = "main";

    /** Writes them. The task's directory must belong to its account. */
    static HostSecrets write(SecretStore store, DesiredTask task, TaskDirectory directory) throws IOException {
        List<SecretRef> references = task.getGroup().getSecretsList();
        if (references.isEmpty() || !task.getGroup().getImage().isEmpty()) {
            return new HostSecrets(List.of());
        }
        Map<String, String> variables = TaskSecrets.variables(task, references);
        SecretDirectory own = store.open(directory.id());
        own.write(task, references, CONTAINER, Accounts.Numbers.of(directory.work()));
        String files = own.files(CONTAINER).toString();
        return new HostSecrets(List.of(
                new LaunchPlan.Field("secrets", own.writeVariables(variables).toString()),
                new LaunchPlan.Field("expose", files),
                new LaunchPlan.Field("variable", SecretDirectory.VARIABLE + "=" + files)));
    }
}
