package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script that counts as {@code nvidia-smi nvlink} does, on a clock of the test's own. */
class NvlinkWatchTest {
    private static final NodeSpec TWO_GPUS = NodeSpec.newBuilder()
            .addDevices(Device.newBuilder().setOrdinal(3).setVendor("NVIDIA").setHardwareId("GPU-a"))
            .addDevices(Device.newBuilder().setOrdinal(5).setVendor("NVIDIA").setHardwareId("GPU-b"))
            .addDevices(Device.newBuilder().setOrdinal(6).setVendor("Example").setHardwareId("q-1"))
            .build();

    @TempDir
    Path root;

    private long seconds;
    private NvlinkWatch watch;

    @BeforeEach
    void startAgent() {
        Program.Bounds bounds = new Program.Bounds(root + ":/usr/bin:/bin", Duration.ofSeconds(20), 1 << 20);
        watch = new NvlinkWatch(new Program("nvidia-smi", bounds), () -> TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Returns what is the matter, half a minute after the look before. */
    private String refresh(long kibibytesOfA, int errorsOfA, int errorsOfB) {
        FakeTools.write(
                root,
                "nvidia-smi",
                "if [ \"$2\" = -gt ]; then printf 'GPU 0: X (UUID: GPU-a)\\n Link 0: Data Tx: " + kibibytesOfA
                        + " KiB\\n Link 1: Data Rx: 0 KiB\\n'; else printf 'GPU 0: X (UUID: GPU-a)\\n Link 0: CRC Errors: "
                        + errorsOfA + "\\nGPU 1: X (UUID: GPU-b)\\n Link 0: CRC Errors: " + errorsOfB + "\\n'; fi");
        return refreshAgain();
    }

    private String refreshAgain() {
        seconds += 30;
        return watch.refresh(TWO_GPUS);
    }

    private List<DeviceTelemetry> reported() {
        return watch.with(IntStream.of(3, 5, 6)
                .mapToObj(ordinal -> DeviceTelemetry.newBuilder()
                        .setOrdinal(ordinal)
                        .setUseMilli(7)
                        .build())
                .toList());
    }

    private long rate() {
        return reported().get(0).getDeviceLinkBitsPerSecond();
    }

    @Test
    void trafficIsWhatWasAddedSinceTheLookBefore() {
        assertThat(refresh(1_000_000, 4, 0)).isEmpty();
        assertThat(rate()).isZero();
        assertThat(refresh(1_000_030, 4, 0)).isEmpty();
        assertThat(reported())
                .extracting(
                        DeviceTelemetry::getOrdinal,
                        DeviceTelemetry::getUseMilli,
                        DeviceTelemetry::getDeviceLinkBitsPerSecond,
                        DeviceTelemetry::getDeviceLinkErrors)
                .containsExactly(tuple(3, 7, 1_024 * 8L, 4L), tuple(5, 7, 0L, 0L), tuple(6, 7, 0L, 0L));
    }

    @Test
    void aCounterThatBeganAnewIsNoTraffic() {
        refresh(1_000_000, 9, 0);
        assertThat(refresh(60, 0, 0)).isEmpty();
        assertThat(rate()).isZero();
        refresh(90, 0, 0);
        assertThat(rate()).isEqualTo(1_024 * 8);
    }

    @Test
    void errorsAreTheMatterWhileTheyAreRising() {
        assertThat(refresh(0, 5, 5)).isEmpty();
        assertThat(refresh(0, 5, 6)).isEqualTo("NVLink errors are rising on device 5");
        assertThat(refresh(0, 6, 7)).isEqualTo("NVLink errors are rising on device 3, device 5");
        assertThat(refresh(0, 6, 7)).isEmpty();
    }

    @Test
    void oneFailedQueryHidesNoErrors() {
        refresh(999_999_999_999_999_900L, 5, 5);
        FakeTools.write(root, "nvidia-smi", "exit 255");
        refreshAgain();

        assertThat(refresh(999_999_999_999_999_930L, 6, 5)).isEqualTo("NVLink errors are rising on device 3");
        refresh(999_999_999_999_999_960L, 6, 5);
        assertThat(rate()).isEqualTo(1_024 * 8);
    }

    @Test
    void aToolThatCountsNothingIsNotAskedEachTime() throws IOException {
        Path requested = Files.createFile(root.resolve("asked"));
        FakeTools.write(root, "nvidia-smi", "echo \"$*\" >> " + requested + "; exit 6");
        for (int i = 0; i < NvlinkWatch.POLLS_UNTIL_RETRY; i++) {
            assertThat(refreshAgain()).isEmpty();
        }
        assertThat(reported().get(0).getDeviceLinkErrors()).isZero();
        assertThat(Files.readAllLines(requested)).containsExactly("nvlink -gt d", "nvlink -e");
        refresh(60, 2, 0);
        assertThat(reported().get(0).getDeviceLinkErrors()).isEqualTo(2);
    }

    @Test
    void aNodeWithoutSuchDevicesIsNotAsked() throws IOException {
        Path requested = root.resolve("asked");
        FakeTools.write(root, "nvidia-smi", "touch " + requested);
        assertThat(watch.refresh(NodeSpec.getDefaultInstance())).isEmpty();
        assertThat(requested).doesNotExist();
    }
}
