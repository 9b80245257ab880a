package io.surestate.agent.launch;

import io.surestate.agent.host.Accounts;
import io.surestate.agent.secret.SecretDirectory;
import io.surestate.agent.secret.SecretStore;
import io.surestate.agent.secret.TaskSecrets;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.TaskGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The secrets of a task's containers. Its runtime configurations hold their variables, so they lie in memory too. */
record ContainerSecrets(SecretStore store, DesiredTask task, Accounts.Numbers account) {
    private static final String FILES = "/run/surestate/secrets";

    /**
     * Writes the files of one container, and adds what it gets to its variables and mounts.
     *
     * @param container a plain name that differs for each of the task's
     */
    void addTo(TaskGroup group, String container, Map<String, String> variables, List<Mount> mounts)
            throws IOException {
        if (group.getSecretsCount() == 0) {
            return;
        }
        variables.putAll(TaskSecrets.variables(task, group.getSecretsList()));
        variables.put(SecretDirectory.VARIABLE, FILES);
        SecretDirectory own = open();
        List<SecretDirectory.Written> files = own.write(task, group.getSecretsList(), container, account);
        mounts.add(ContainerMounts.mount(own.files(container), FILES, true));
        files.stream()
                .filter(file -> file.reference().getPath().startsWith("/"))
                .forEach(file -> mounts.add(
                        ContainerMounts.mount(file.file(), file.reference().getPath(), true)));
    }

    /** Writes a runtime configuration, or a link to it if the container has secrets. */
    void writeConfiguration(TaskGroup group, String container, Path file, String text) throws IOException {
        Files.deleteIfExists(file);
        if (group.getSecretsCount() == 0) {
            Files.writeString(file, text);
        } else {
            Files.createSymbolicLink(
                    file, Files.writeString(open().privateDirectory().resolve(container + ".json"), text));
        }
    }

    private SecretDirectory open() throws IOException {
        return store.open(task.getAllocation().getId());
    }
}
