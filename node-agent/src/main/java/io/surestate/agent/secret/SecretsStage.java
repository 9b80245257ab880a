package io.surestate.agent.secret;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.PrestartStage;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.SecretRef;
import io.surestate.api.v1.TaskGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** The stage that writes a task's secrets to a tmpfs. The launch plan is on disk, so it names the files and never a value. */
public final class SecretsStage extends PrestartStage {
    private static final String IN_CONTAINER = "/run/surestate/secrets";
    private static final String MAIN = "main";

    private final SecretStore store;

    public SecretsStage(SecretStore store, Executor workers) {
        super(workers);
        this.store = store;
    }

    @Override
    public String name() {
        return "secrets";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_SECRET_FAILED;
    }

    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) {
        Set<String> known = launched.stream().map(KnownTask::allocationId).collect(Collectors.toSet());
        for (String id : store.allocations()) {
            if (known.contains(id)) {
                track(id);
            } else {
                store.remove(id);
            }
        }
        return List.of();
    }

    @Override
    protected boolean appliesTo(DesiredTask task) {
        return task.getGroup().getSecretsCount() > 0
                || task.getGroup().getInitContainersList().stream().anyMatch(init -> init.getSecretsCount() > 0);
    }

    @Override
    protected void setUp(Launch launch) throws IOException {
        TaskGroup group = launch.task().getGroup();
        if (group.getImage().isEmpty()) {
            onHost(launch, group.getSecretsList());
            return;
        }
        int inits = group.getInitContainersCount();
        for (int position = 0; position < inits; position++) {
            inContainer(
                    launch,
                    position,
                    "init-" + position,
                    group.getInitContainers(position).getSecretsList());
        }
        inContainer(launch, inits, MAIN, group.getSecretsList());
    }

    private void onHost(Launch launch, List<SecretRef> references) throws IOException {
        Map<String, String> variables = TaskSecrets.variables(launch.task(), references);
        SecretDirectory own = store.open(launch.allocationId());
        own.write(launch.task(), references, MAIN, Accounts.Numbers.of(launch.workDirectory()));
        launch.addInstruction("secrets", own.writeVariables(variables).toString());
        launch.addInstruction("expose", own.files(MAIN).toString());
        launch.addInstruction("variable", SecretDirectory.VARIABLE + "=" + own.files(MAIN));
    }

    /** The runtime configuration holds the variables, so it lies on the tmpfs too. */
    private void inContainer(Launch launch, int position, String name, List<SecretRef> references) throws IOException {
        if (references.isEmpty()) {
            return;
        }
        Map<String, String> variables = new LinkedHashMap<>(TaskSecrets.variables(launch.task(), references));
        variables.put(SecretDirectory.VARIABLE, IN_CONTAINER);
        SecretDirectory own = store.open(launch.allocationId());
        List<Mount> mounts = new ArrayList<>(List.of(readOnly(own.files(name), IN_CONTAINER)));
        own.write(launch.task(), references, name, Accounts.Numbers.of(launch.workDirectory())).stream()
                .filter(file -> file.reference().getPath().startsWith("/"))
                .forEach(file ->
                        mounts.add(readOnly(file.file(), file.reference().getPath())));
        launch.setContainer(
                position,
                new Launch.Container(
                        variables, mounts, Optional.of(own.privateDirectory().resolve(name + ".json"))));
    }

    private static Mount readOnly(Path source, String target) {
        return Mount.newBuilder()
                .setSource(source.toString())
                .setTarget(target)
                .setReadOnly(true)
                .build();
    }

    @Override
    protected boolean tearDown(String allocationId) {
        store.remove(allocationId);
        return true;
    }
}
