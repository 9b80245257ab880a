package io.surestate.agent;

import static io.surestate.agent.supervision.RealProcesses.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.surestate.agent.device.FakeTools;
import io.surestate.agent.device.FakeTools.Gpu;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.Tools;
import io.surestate.agent.secret.SecretStore;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.FabricPoolType;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills a whole agent while a task is in each of its stages. The next agent must leave nothing of that task. The network stage changes the
 * machine's packet filter, so {@code NetworkIsolationTest} does the same for it in a network namespace. The imex
 * stage makes a file that is meant to stay, and the filesystem and readiness stages keep nothing outside the process. {@code RemoteStepsTest}
 * kills the agent under steps, {@code LocalDisksTest} beside data sets and storage,
 * {@code SetupCommandTest} during a set-up, {@code IndependentTasksWireTest} beside a peers file, and {@code CleanGpuTest} beside a GPU that the gpumemory stage withholds.
 */
@Tag("agent")
class StageContractTest {
    private static final String DIGEST = "sha256:" + "0".repeat(64);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    private AgentProgram program;
    private FakeLeader leader;
    private ServerSocket silentRegistry;
    private String config;

    /** Where the agent is killed. */
    enum Point {
        IMAGE("image"),
        FILES("files"),
        POWER("power"),
        PROLOG("prolog"),
        ATTACH("attach"),
        SECRETS("secrets"),
        DETACH("attach"),
        EPILOG("epilog");

        private final String stage;

        Point(String stage) {
            this.stage = stage;
        }
    }

    /** Each program makes its change, and then waits while a file named like its point exists. */
    @BeforeEach
    void writeThePrograms() throws IOException {
        program = new AgentProgram(root);
        leader = program.leader();
        silentRegistry = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Files.createDirectories(root.resolve("held"));
        Files.writeString(root.resolve("watts"), "300\n");
        Path gpus = Files.createDirectory(root.resolve("gpus"));
        Path tools = Files.createDirectory(root.resolve("tools"));
        FakeTools.nvidia(gpus, Gpu.healthy(0));
        FakeTools.write(tools, "nvidia-smi", """
                cd %s
                case $1 in
                --query-gpu=*power*) echo "%s, 100.00, $(cat watts).00";;
                -i) echo $4 >watts; touch reached-power; while [ -e hold-power ]; do sleep 0.05; done;;
                *) exec gpus/nvidia-smi "$@";;
                esac""".formatted(root, Gpu.healthy(0).uuid()));
        FakeTools.write(tools, "hook", """
                cd %s
                case $SURESTATE_HOOK in prolog | attach) touch held/$SURESTATE_HOOK;; esac
                touch reached-$SURESTATE_HOOK
                while [ -e hold-$SURESTATE_HOOK ]; do sleep 0.05; done
                case $SURESTATE_HOOK in epilog) rm -f held/prolog;; detach) rm -f held/attach;; esac""".formatted(root));
        config = """
                discovery: {programPath: "%1$s:/usr/bin:/bin"}
                power: {base: 500W}
                containers: {insecure: ["127.0.0.1:%2$d"]}
                hooks:
                  prolog: {program: %1$s/hook}
                  epilog: {program: %1$s/hook}
                  attach: {program: %1$s/hook}
                  detach: {program: %1$s/hook}
                """.formatted(tools, silentRegistry.getLocalPort());
    }

    @AfterEach
    void endEverything() throws IOException {
        program.close();
        silentRegistry.close();
    }

    private DesiredTask task(Point point) {
        boolean ends = point == Point.DETACH || point == Point.EPILOG;
        DesiredTask.Builder task = Tasks.shell(1, ends ? "true" : AgentProgram.ENDLESS).toBuilder();
        Allocation.Builder allocation = task.getAllocationBuilder();
        allocation.getClaimBuilder().addDevicesBuilder().setMilli(1_000);
        allocation.getPowerCapBuilder().setWatts(150).setRevision(1);
        allocation
                .addPooledBuilder()
                .setPool("nvme")
                .setType(FabricPoolType.FABRIC_POOL_TYPE_STORAGE)
                .setBytes(1);
        task.addSecretsBuilder().setName("s").addValuesBuilder().setKey("value").setValue(ByteString.copyFromUtf8("x"));
        task.getGroupBuilder().addSecretsBuilder().setName("s").setPath("file");
        if (point == Point.IMAGE) {
            task.getGroupBuilder().setImage("127.0.0.1:" + silentRegistry.getLocalPort() + "/image@" + DIGEST);
        } else if (point == Point.FILES) {
            task.getGroupBuilder().setUpload(DIGEST);
        }
        return task.build();
    }

    @ParameterizedTest
    @EnumSource(names = {"ATTACH", "SECRETS"})
    @Tag("smoke")
    void theNextAgentLeavesNoAttachmentOrSecretBehind(Point point) throws IOException {
        killAndRecover(point);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"ATTACH", "SECRETS"})
    void theNextAgentLeavesNothingBehind(Point point) throws IOException {
        killAndRecover(point);
    }

    private void killAndRecover(Point point) throws IOException {
        assumeTrue(
                point != Point.IMAGE
                        || (Tools.find().privileged()
                                && Stream.of("runc", "skopeo")
                                        .allMatch(tool -> Tools.path(tool).isPresent())),
                "needs root, runc and skopeo");
        String name = point.name().toLowerCase(Locale.ROOT);
        Path hold = Files.createFile(root.resolve("hold-" + name));
        program.start(config);
        leader.want(task(point));
        if (point == Point.SECRETS) {
            program.awaitState("a-1", TaskState.TASK_STATE_RUNNING);
        } else {
            await(
                    "stage " + point.stage,
                    () -> leader.waits.stream().anyMatch(wait -> wait.getStage().equals(point.stage)));
        }
        if (point != Point.IMAGE && point != Point.FILES && point != Point.SECRETS) {
            await(name, () -> Files.exists(root.resolve("reached-" + name)));
        }
        await("something to leave behind", () -> !leftovers().isEmpty());

        program.kill();
        Files.delete(hold);
        leader.want(task(point).toBuilder().setStop(true).build());
        program.start(config);

        await("the final report", () -> TaskStates.isFinal(leader.state("a-1")));
        assertThat(root.resolve("held")).as("held at the final report").isEmptyDirectory();
        assertThat(secrets()).doesNotExist();
        leader.want();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(leftovers()).isEmpty());
    }

    @Test
    @Tag("smoke")
    void everyStageIsKilledSomewhere() {
        program.start(config);
        await("hello", () -> !leader.hellos.isEmpty());
        Matcher listed = Pattern.compile("Task stages: \\[(.*)]").matcher(program.log());
        assertThat(listed.find()).isTrue();
        assertThat(listed.group(1).split(", ", -1))
                .isSubsetOf(Stream.concat(
                                Stream.of(
                                        "filesystem",
                                        "log",
                                        "data",
                                        "storage",
                                        "setup",
                                        "peers",
                                        "network",
                                        "imex",
                                        "readiness",
                                        "steps",
                                        "gpumemory"),
                                Stream.of(Point.values()).map(point -> point.stage))
                        .toList());
    }

    private Path secrets() throws IOException {
        return SecretStore.base()
                .orElseThrow()
                .resolve(Files.readString(root.resolve("data/node-id")).strip() + ".a-1");
    }

    /** All that a stage has made, and that is still there. */
    private List<String> leftovers() {
        try {
            List<String> found = new ArrayList<>();
            for (String directory :
                    List.of("held", "data/hooks/jobs", "data/attachments", "data/tasks/.staging", "data/images")) {
                Optional.ofNullable(root.resolve(directory).toFile().list()).stream()
                        .flatMap(Stream::of)
                        .forEach(entry -> found.add(directory + "/" + entry));
            }
            Stream.of(secrets(), root.resolve("data/tasks/a-1/task.journal"))
                    .filter(Files::exists)
                    .forEach(file -> found.add(file.toString()));
            if (!Files.readString(root.resolve("watts")).equals("300\n")) {
                found.add("a power cap");
            }
            ProcessHandle.allProcesses()
                    .flatMap(process -> process.info().commandLine().stream())
                    .filter(line -> line.contains(root + "/tools/hook")
                            || line.contains(":" + silentRegistry.getLocalPort() + "/"))
                    .forEach(found::add);
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
