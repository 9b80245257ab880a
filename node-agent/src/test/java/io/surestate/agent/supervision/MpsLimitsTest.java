package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.device.MpsDaemon;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Isolation;
import io.surestate.agent.launch.MpsLimits;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MpsLimitsTest {
    private static final NodeSpec NODE = NodeSpec.newBuilder()
            .addDevices(gpu(0))
            .addDevices(gpu(1))
            .addDevices(gpu(2))
            .addDevices(gpu(3).setParentPlusOne(1))
            .addDevices(gpu(4).setVendor("AMD"))
            .build();

    @TempDir
    Path root;

    private Accounts accounts = Accounts.own();

    private static Device.Builder gpu(int ordinal) {
        return Device.newBuilder()
                .setOrdinal(ordinal)
                .setVendor("NVIDIA")
                .setHardwareId("GPU-" + ordinal)
                .setMemoryBytes(80L << 30);
    }

    private Map<String, String> limits(MpsDaemon daemon, int milli, int... ordinals) throws IOException {
        DesiredTask.Builder task = Tasks.shell(1, "true").toBuilder();
        for (int ordinal : ordinals) {
            task.getAllocationBuilder()
                    .getClaimBuilder()
                    .addDevicesBuilder()
                    .setOrdinal(ordinal)
                    .setMilli(milli);
        }
        Isolation isolation = Isolation.none(() -> NODE);
        return MpsLimits.of(
                        task.build(),
                        isolation.devices(task.build()),
                        accounts.find(""),
                        RealProcesses.settings(
                                root, "n", "one", accounts, isolation, Optional.empty(), Optional.of(daemon)))
                .environment();
    }

    @ParameterizedTest
    @CsvSource({"250, 25, 20480M", "125, 12, 10240M", "1, 1, 81M"})
    void limitsThreadsAndMemoryByTheIndexThatTheTaskSees(int milli, String percent, String memory) throws IOException {
        assertThat(limits(FakeMps.in(root), milli, 1, 2))
                .containsEntry("CUDA_MPS_ACTIVE_THREAD_PERCENTAGE", percent)
                .containsEntry("CUDA_MPS_PINNED_DEVICE_MEM_LIMIT", "0=" + memory + ",1=" + memory);
    }

    @Test
    void onlySharesOfWholeNvidiaGpusNeedTheDaemon() throws IOException {
        MpsDaemon daemon = FakeMps.in(root);
        Files.delete(root.resolve("mps/control"));
        assertThat(limits(daemon, 1_000, 1)).isEmpty();
        assertThat(limits(daemon, 500, 3, 4)).isEmpty();
        assertThatThrownBy(() -> limits(daemon, 500, 1))
                .hasMessageContaining("unavailable: exit code 1: Cannot find MPS");
    }

    @Test
    void claimsNothingForAGpuThatTheDaemonDoesNotSee() throws IOException {
        MpsDaemon daemon = FakeMps.in(root, "A=b", "CUDA_VISIBLE_DEVICES=GPU-2");
        assertThat(limits(daemon, 500, 1)).isEmpty();
        List<DeviceTelemetry> unserved =
                List.of(DeviceTelemetry.newBuilder().setOrdinal(1).build());
        assertThat(daemon.annotate(unserved, NODE)).isEqualTo(unserved);
        assertThatThrownBy(() -> limits(daemon, 500, 1, 2)).hasMessageContaining("only some");
        assertThat(FakeMps.in(root, "CUDA_VISIBLE_DEVICES=0").problem()).contains("GPU UUIDs");
    }

    @Test
    void refusesAUserWhoCannotReachTheDaemon() throws IOException {
        assumeTrue(Tools.find().privileged(), "only root can switch users");
        accounts = new Accounts("nobody", List.of());
        MpsDaemon daemon = FakeMps.in(root);
        assertThatThrownBy(() -> limits(daemon, 500, 1)).hasMessageContaining("nobody cannot write");
        for (String path : List.of("", "mps", "mps/control")) {
            Files.setPosixFilePermissions(root.resolve(path), PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        assertThat(limits(daemon, 500, 1)).isNotEmpty();
    }
}
