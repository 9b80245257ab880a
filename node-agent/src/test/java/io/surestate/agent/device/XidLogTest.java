package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.device.FakeTools.Gpu;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script that prints a kernel's log, beside one that lists GPUs. */
class XidLogTest {
    @TempDir
    Path root;

    private DeviceSource nvidia;
    private DeviceWatch watch;
    private XidLog xids;

    @BeforeEach
    void findTwoGpus() {
        Program.Bounds bounds = new Program.Bounds(root + ":/usr/bin:/bin", Duration.ofSeconds(20), 1 << 20);
        nvidia = new SmiSource(SmiSource.Tool.NVIDIA, new Program("nvidia-smi", bounds), new PlainKernel("", -1));
        watch = new DeviceWatch(NodeSpec.getDefaultInstance(), List.of(nvidia), root.resolve("devices"));
        xids = new XidLog(new Program("dmesg", bounds));
        FakeTools.nvidia(root, Gpu.healthy(0), Gpu.healthy(1));
        watch.refresh(nvidia);
    }

    private Map<Integer, String> faults(String... log) {
        FakeTools.write(root, "dmesg", "cat <<'END'\n" + String.join("\n", log) + "\nEND");
        watch.setFaults(xids.faults(watch.snapshot().spec()));
        return watch.snapshot().faults();
    }

    private static String xid(int gpu, String said) {
        return "<3>[ 8042.117733] NVRM: Xid (PCI:0000:0" + gpu + ":00): " + said;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "79, GPU has fallen off the bus.",
                "95, pid='<unknown>', name=<unknown>, Uncontained: FBHUB.",
                "119"
            })
    void aDeviceThatOnlyAResetHelpsIsIll(String said) {
        assertThat(faults("<6>[    0.000000] Linux version 6.1", xid(1, said))).containsOnlyKeys(1);
        assertThat(watch.snapshot().faults().get(1)).startsWith("xid " + said.replaceAll("\\D.*", ""));
        assertThat(watch.snapshot().spec().getDevicesList())
                .extracting(Device::getHealth)
                .containsExactly(DeviceHealth.DEVICE_HEALTH_HEALTHY, DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
    }

    @ParameterizedTest
    @ValueSource(ints = {13, 31, 43, 45, 63, 94})
    void errorsOfProgramsAreNone(int number) {
        assertThat(faults(xid(1, number + ", pid=1896, name=python, Ch 00000008")))
                .isEmpty();
    }

    @Test
    void whatAProgramWroteIntoTheLogIsNotTheKernels() {
        assertThat(faults("<12>[ 8042.117733] NVRM: Xid (PCI:0000:01:00): 79, GPU has fallen off the bus."))
                .isEmpty();
    }

    @Test
    void itIsOverWhenTheDriverIsLoadedAnewTellsItItselfOrTheLogIsCleared() {
        String fault = xid(0, "62, 0a7c(2fb8) 00000000 00000000");
        assertThat(faults(fault)).containsOnlyKeys(0);
        assertThat(faults(fault, "<6>[ 9000.1] NVRM: loading NVIDIA UNIX x86_64 Kernel Module  535.54.03"))
                .isEmpty();
        assertThat(faults(
                        fault, xid(0, "154, GPU recovery action changed from 0x0 (None) to 0x1 (GPU Reset Required)")))
                .isEmpty();
        assertThat(faults(fault)).containsOnlyKeys(0);
        assertThat(faults()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {" GPU-I:05", " GPU-I:05 GPU-CI:00"})
    void anErrorOfAMigInstanceCountsForItsGpu(String instance) {
        assertThat(faults(xid(1, "119, pid=7, name=python").replace(":00)", ":00" + instance + ")")))
                .containsOnlyKeys(1);
    }

    @Test
    void aFatalErrorOfAnNvSwitchCountsForAllGpus() {
        String sxid = "<3>[ 77.1] nvidia-nvswitch3: SXid (PCI:0000:c1:00.0): ";
        assertThat(faults(sxid + "12028, Non-fatal, Link 32")).isEmpty();
        assertThat(faults(sxid + "12020, Fatal, Link 46")).containsOnlyKeys(0, 1);
        assertThat(watch.snapshot().faults().get(0)).startsWith("sxid 12020");
        assertThat(faults()).isEmpty();
    }

    private static String[] chatter(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(second -> "<6>[ " + second + ".0] eth0: link up")
                .toArray(String[]::new);
    }

    @Test
    void aFaultOutlastsItsLineUntilTheLogIsCleared() {
        assertThat(faults(xid(0, "79"), String.join("\n", chatter(9000, 9020)))).containsOnlyKeys(0);
        assertThat(faults(chatter(9010, 9030))).as("overwritten in part").containsOnlyKeys(0);
        assertThat(faults(chatter(9500, 9520))).as("overwritten in whole").containsOnlyKeys(0);
        assertThat(faults(chatter(9600, 9602))).as("cleared").isEmpty();
    }

    @Test
    void itCountsWhileTheToolHangsOnTheBrokenDeviceAndWhileTheLogCannotBeRead() {
        FakeTools.write(root, "nvidia-smi", "exit 1");
        watch.refresh(nvidia);
        assertThat(faults(xid(0, "119, Timeout after 45s of waiting for RPC response from GPU0 GSP!")))
                .containsOnlyKeys(0);
        FakeTools.write(root, "dmesg", "echo 'dmesg: read kernel buffer failed: Operation not permitted'; exit 1");
        watch.setFaults(xids.faults(watch.snapshot().spec()));
        assertThat(watch.snapshot().faults()).containsOnlyKeys(0);
    }
}
