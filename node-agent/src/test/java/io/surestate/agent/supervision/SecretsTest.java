package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.AccountMapping;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.launch.Journal;
import io.surestate.agent.launch.SandboxPolicy;
import io.surestate.agent.launch.StepImages;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.launch.TaskExec;
import io.surestate.agent.oci.CdiSpecs;
import io.surestate.agent.oci.ContainerDrivers;
import io.surestate.agent.secret.SecretStore;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.SecretRef;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Secrets in real processes. Alice and Bob share an account, so file modes do not separate them. */
@Tag("security")
class SecretsTest {
    private static final String VALUE = "-s3cr3t 'a' \"b\" $HOME ${X} \\n #\u00e9=";
    private static final String SHOW = "printf '%s\\n' \"$TOKEN\"; cat $SURESTATE_SECRETS_DIR/a/b; echo;"
            + " stat -c %U:%a $SURESTATE_SECRETS_DIR/a/b; stat -f -c %T $SURESTATE_SECRETS_DIR; echo $SURESTATE_SECRETS_DIR";

    @TempDir
    Path root;

    private RealDriver real;
    private DriverSettings settings;

    @BeforeEach
    void open() throws IOException {
        assumeTrue(Tools.find().privileged(), "only root can run tasks as others");
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        SandboxPolicy sandbox = new SandboxPolicy(
                new AccountMapping(Map.of("alice", "nobody", "bob", "nobody"), Map.of(), ""),
                true,
                List.of(),
                List.of(),
                Optional.empty());
        real = new RealDriver(root, (node, incarnation) -> {
            settings = RealProcesses.settings(
                    root,
                    node,
                    incarnation,
                    new Accounts("nobody", List.of()),
                    sandbox,
                    Isolation.none(NodeSpec::getDefaultInstance),
                    Optional.empty(),
                    Optional.empty());
            return settings;
        });
    }

    @AfterEach
    void close() {
        if (real != null) {
            real.close();
            real.driver().tasks().forEach(task -> real.driver().forget(task.allocationId()));
        }
    }

    private static DesiredTask.Builder task(String principal, String script, ByteString value) {
        DesiredTask.Builder task =
                Tasks.shell(1, script).toBuilder().setPrincipal(principal).setTenant("t");
        task.addSecretsBuilder().setName("s").addValuesBuilder().setKey("value").setValue(value);
        task.getGroupBuilder()
                .addEnv(EnvVar.newBuilder().setName("TOKEN").setValue("plain"))
                .addSecrets(SecretRef.newBuilder().setName("s").setEnv("TOKEN"))
                .addSecrets(SecretRef.newBuilder().setName("s").setPath("a/b"))
                .addSecrets(
                        SecretRef.newBuilder().setName("none").setEnv("NONE").setOptional(true));
        return task;
    }

    private Path start(String principal) {
        real.runner()
                .start(
                        task(principal, SHOW + "; echo ready; exec sleep 600", ByteString.copyFromUtf8(VALUE))
                                .build(),
                        any -> true);
        real.await(driver ->
                driver.tasks().get(0).ended() || real.output("a-1", "stdout").endsWith("ready\n"));
        List<String> lines = real.output("a-1", "stdout").lines().toList();
        assertThat(lines)
                .as(real.report("a-1").getReason() + real.output("a-1", "stderr"))
                .startsWith(VALUE, VALUE, "nobody:400", "tmpfs");
        return Path.of(lines.get(4));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "alice"})
    void valuesOutlastTheAgentInMemoryOnlyAndGoWithTheTask(String principal) throws Exception {
        Path files = start(principal);
        assertThat(real.driver().tasks().get(0).desired().getSecretsList()).isEmpty();
        TaskDirectory directory = new TaskDirectory(root.resolve("tasks/a-1"));
        assertThat(Files.readString(directory.journal())).doesNotContain("s3cr3t");
        assertThat(Journal.read(directory).orElseThrow().task().getSecretsList())
                .isEmpty();
        Path stray = new SecretStore(real.nodeId()).open("a-9").privateDirectory();

        real.restart("two");

        assertThat(stray).doesNotExist();
        Process exec = new TaskExec(
                        new StepImages(settings, new ContainerDrivers(new CdiSpecs(List.of()), Path.of("/")), 0),
                        RealProcesses.TABLE)
                .enter(
                        "a-1",
                        ExecStart.newBuilder()
                                .addAllCommand(List.of("sh", "-c", SHOW))
                                .build());
        assertThat(exec.inputReader(StandardCharsets.UTF_8).lines().toList()).startsWith(VALUE, VALUE);
        real.driver().stop("a-1", 0);
        real.awaitState("a-1", TaskState.TASK_STATE_CANCELLED);
        real.driver().forget("a-1");
        assertThat(files.getParent()).doesNotExist();
    }

    @Test
    void anotherJobOfTheSameAccountCannotReadTheFiles() {
        Path files = start("alice");
        DesiredTask.Builder other = Tasks.shell(2, "cat " + files + "/a/b").toBuilder()
                .setPrincipal("bob")
                .setTenant("u");
        other.getAllocationBuilder().getTaskBuilder().setJobUid("other");
        real.runner().start(other.build(), any -> true);
        real.awaitState("a-2", TaskState.TASK_STATE_FAILED);
        assertThat(real.output("a-2", "stderr")).contains("No such file");
    }

    @Test
    void helpersThatPrecedeTheProgramGetNoValueAsAnArgument() throws Exception {
        Path variables = Files.writeString(root.resolve("variables"), "TOKEN=" + VALUE + "\0");
        Files.writeString(
                root.resolve("task.journal"), "folder /\0cores 0\0variable PLAIN=private\0secrets " + variables + "\0");
        Path helper = Files.writeString(root.resolve("taskset"), "#!/bin/sh\necho \"$*\"; shift 2; exec \"$@\"\n");
        Files.setPosixFilePermissions(helper, PosixFilePermissions.fromString("rwxr-xr-x"));
        ProcessBuilder launcher = new ProcessBuilder(
                        "perl", "lib/launcher.pl", "enter", "1", "printenv", "PLAIN", "TOKEN")
                .directory(root.toFile());
        launcher.environment().put("PATH", root + ":" + Tools.PATH);

        List<String> lines =
                launcher.start().inputReader(StandardCharsets.UTF_8).lines().toList();

        assertThat(lines).endsWith("private", VALUE);
        assertThat(String.join(" ", lines.subList(0, lines.size() - 2)))
                .contains("printenv")
                .doesNotContain("s3cr3t", "private");
    }

    @Test
    void aTaskThatIsForgottenBeforeItIsPreparedLeavesNoValues() throws IOException {
        List<Runnable> late = new ArrayList<>();
        real.restart("two", new ProcessDriver.Workers(late::add, Runnable::run, Runnable::run, Runnable::run));
        real.runner().start(task("", "true", ByteString.copyFromUtf8(VALUE)).build(), any -> true);
        real.driver().stop("a-1", 0);
        real.awaitState("a-1", TaskState.TASK_STATE_CANCELLED);
        real.driver().forget("a-1");

        List.copyOf(late).forEach(Runnable::run);

        assertThat(SecretStore.base().orElseThrow().resolve(real.nodeId() + ".a-1"))
                .doesNotExist();
    }

    @Test
    void binaryValueIsNoVariable() {
        real.runner()
                .start(task("", "true", ByteString.copyFromUtf8("s3cr3t\0")).build(), any -> true);
        real.awaitState("a-1", TaskState.TASK_STATE_FAILED);
        assertThat(real.report("a-1").getReason())
                .contains("secret s: key value is binary")
                .doesNotContain("s3cr3t");
    }
}
