package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.cgroup.ControlGroups;
import io.surestate.agent.cgroup.DeviceNode;
import io.surestate.agent.cgroup.KernelGroups;
import io.surestate.agent.discovery.GpuMemoryNodes;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.environment.RdmaAccess;
import io.surestate.agent.environment.RdmaPolicy;
import io.surestate.agent.host.AccountMapping;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.imex.ImexDevices;
import io.surestate.agent.imex.ImexStage;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.launch.SandboxPolicy;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.ContainerOptions;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.stage.Prestart;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real tasks on a node whose IMEX driver is a major number that Linux leaves to local use. Opening such a file fails with ENXIO
 * if the cgroup allows it, and with EPERM if not.
 */
@Tag("agent")
class ImexTasksTest {
    private static final String MAJOR = "60";

    private final String nodeId = UUID.randomUUID().toString();

    @TempDir
    Path root;

    @TempDir
    Path data;

    private ImexDevices imex;
    private NodeSpec node;

    @BeforeEach
    void aNodeInAnNvlinkDomain() throws IOException {
        assumeTrue(Tools.find().privileged(), "only root can create device files");
        imex = new ImexDevices(root);
        Files.createDirectories(root.resolve("proc/driver/nvidia"));
        Files.writeString(root.resolve("proc/devices"), "195 nvidia\n " + MAJOR + " nvidia-caps-imex-channels\n");
        NodeSpec.Builder spec = NodeSpec.newBuilder();
        spec.addDomainsBuilder().setLevel("nvlink").setName("clique");
        spec.addDevicesBuilder().setVendor("NVIDIA").addFiles(file(0).toString());
        node = imex.offeredIn(spec.build());
        imex.create(0);
    }

    private Path file(int channel) {
        return root.resolve("dev/nvidia-caps-imex-channels/channel" + channel);
    }

    private static DesiredTask task(int channel, String image, String script) {
        DesiredTask.Builder task = Tasks.shell(1, script).toBuilder();
        task.getGroupBuilder().setImage(image);
        task.getAllocationBuilder().getClaimBuilder().addDevicesBuilder().setMilli(1_000);
        if (channel != 0) {
            task.getAllocationBuilder().getImexChannelBuilder().setNumber(channel);
        }
        return task.build();
    }

    /** Prints the numbers of the channels that it may open. */
    private String probe() {
        return "perl -e 'for (@ARGV) { open F, q(<), $_; print m{(\\d+)$}, q( ) if $!{ENXIO} }' "
                + file(0).resolveSibling("*");
    }

    /** The test's /dev is shared, or the job's private /tmp would hide it. */
    private SandboxPolicy sandbox() {
        AccountMapping accounts = new AccountMapping(Map.of("alice", "nobody"), Map.of(), "");
        return new SandboxPolicy(accounts, true, List.of(), List.of(root.resolve("dev")), Optional.empty());
    }

    private String run(DesiredTask task, Optional<Containers> containers) throws IOException {
        try (ControlGroups groups = KernelGroups.orSkip(nodeId)) {
            Isolation isolation = new Isolation(
                    Optional.of(groups),
                    () -> node,
                    60,
                    RdmaAccess.of(RdmaPolicy.AUTO),
                    new GpuMemoryNodes(root, root),
                    false,
                    imex);
            TaskStage stage = new ImexStage(imex, () -> false);
            try (ProcessDriver driver = new ProcessDriver(
                    RealProcesses.settings(
                            data, nodeId, "one", Accounts.own(), sandbox(), isolation, containers, Optional.empty()),
                    new ProcessScans(RealProcesses.TABLE, System::nanoTime),
                    new ProcessDriver.Workers(Runnable::run, Runnable::run, Runnable::run, Runnable::run),
                    UnaryOperator.identity(),
                    Prestart.of(List.of(stage)))) {
                driver.start(task);
                // Those of other jobs appear after the task's cgroup was set up.
                for (int other : List.of(1, 4, 6, 2_047)) {
                    imex.create(other);
                }
                Files.createFile(data.resolve("tasks/a-1/work/go"));
                RealProcesses.await("its end", () -> {
                    driver.poll(RealProcesses.nowMillis());
                    return driver.tasks().stream().allMatch(KnownTask::ended);
                });
                assertThat(driver.tasks().get(0).report().getReason()).isEmpty();
                String output = Files.readString(data.resolve("tasks/a-1/out/stdout.000000000"));
                driver.forget("a-1");
                RealProcesses.await(
                        "no sandbox left",
                        () -> Objects.requireNonNullElse(
                                                data.resolve("sandboxes")
                                                        .toFile()
                                                        .list(),
                                                new String[0])
                                        .length
                                == 0);
                return output.strip();
            }
        }
    }

    private String script() {
        return "until [ -e go ]; do sleep 0.05; done; " + probe();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aTaskOpensOnlyItsChannel(int channel) throws IOException {
        assertThat(run(task(channel, "", script()), Optional.empty())).isEqualTo(Integer.toString(channel));
    }

    @Test
    void aTaskWithoutDevicesOpensNoChannel() throws IOException {
        DesiredTask.Builder task = task(0, "", script() + "; echo none").toBuilder();
        task.getAllocationBuilder().getClaimBuilder().clearDevices();

        assertThat(run(task.build(), Optional.empty())).isEqualTo("none");
    }

    @Test
    void aTaskOpensOnlyTheNamedChannelThatAnotherJobHasCreated() throws IOException {
        imex.create(5);
        DesiredTask.Builder member = task(5, "", script()).toBuilder();
        member.getAllocationBuilder().getImexChannelBuilder().setName("kv-cache");

        assertThat(run(member.build(), Optional.empty())).isEqualTo("5");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void aTaskOfAnAuthenticatedJobSeesNoOtherFile(int channel) throws IOException {
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        DesiredTask task = task(channel, "", script() + "; ls " + file(0).getParent()).toBuilder()
                .setPrincipal("alice")
                .setTenant("default")
                .build();
        assertThat(run(task, Optional.empty())).isEqualTo(channel + " channel" + channel);
    }

    @Test
    void aContainerOpensOnlyItsChannel() throws IOException {
        Optional<Path> runtime = Containers.find(List.of("runc"));
        assumeTrue(runtime.isPresent() && ContainerOptions.findInit().isPresent(), "no runc or init program here");
        AllowedDirectories all = new AllowedDirectories(List.of(Path.of("/")));
        Containers containers = TestContainers.in(data, runtime.get(), all, all);
        assertThat(run(task(5, "/", script()), Optional.of(containers))).isEqualTo("5");
    }

    @Test
    void aFileOfAnEarlierDriverIsReplaced() throws IOException {
        imex.create(5);
        Files.writeString(root.resolve("proc/devices"), " 61 nvidia-caps-imex-channels\n");
        imex.create(5);
        assertThat(DeviceNode.of(file(5))).contains(new DeviceNode(false, 61, 5));
    }

    @Test
    void aNodeOffersTheChannelsOfItsDriver() throws IOException {
        assertThat(node.getImexChannels()).isEqualTo(2_048);
        assertThat(imex.offeredIn(NodeSpec.getDefaultInstance()).getImexChannels())
                .isZero();
        Files.writeString(root.resolve("proc/driver/nvidia/params"), "ImexChannelCount: 4\nCreateImexChannel0: 0\n");
        assertThat(imex.offeredIn(node).getImexChannels()).isEqualTo(4);
        assertThatThrownBy(() -> imex.create(4)).hasMessageContaining("IMEX channel");
    }
}
