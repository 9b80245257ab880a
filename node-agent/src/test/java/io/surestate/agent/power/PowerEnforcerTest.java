package io.surestate.agent.power;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.device.DeviceWatch;
import io.surestate.agent.device.FakeTools;
import io.surestate.agent.stage.Preparation;
import io.surestate.api.PowerDraw;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EnforcedCap;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A GPU of 100 to 300 W behind a simulated nvidia-smi, and two sockets of 200 W with one core each. */
class PowerEnforcerTest {
    private static final String RAPL = "class/powercap/intel-rapl:%d/constraint_0_power_limit_uw";
    private static final String FREQUENCY = "devices/system/cpu/cpu0/cpufreq/scaling_max_freq";

    @TempDir
    Path root;

    private final AtomicLong millis = new AtomicLong();
    private DeviceWatch devices;
    private PowerEnforcer enforcer;

    @BeforeEach
    void start() throws IOException {
        write("watts", "300");
        FakeTools.write(root, "nvidia-smi", "cd " + root + """

                case $1 in
                --query-gpu=*) [ -e broken ] && exit 9; echo "GPU-0, 100.00, $(cat watts).00";;
                -i) [ -e denied ] && { echo 'Insufficient Permissions'; exit 4; }; [ -e deaf ] || echo $4 > watts;;
                esac""");
        for (int socket = 0; socket < 2; socket++) {
            write("class/powercap/intel-rapl:" + socket + "/name", "package-" + socket);
            write(RAPL.formatted(socket), "200000000");
        }
        write(FREQUENCY, "3000000");
        write("devices/system/cpu/cpu0/cpufreq/cpuinfo_min_freq", "800000");
        write("devices/system/cpu/cpu0/cpufreq/affected_cpus", "0");
        restart("boot", new NodeRating(500, 0, 100));
    }

    private void restart(String bootId, NodeRating rating) throws IOException {
        NodeSpec.Builder node = NodeSpec.newBuilder();
        IntStream.range(0, 2)
                .forEach(socket ->
                        node.addNumaBuilder().setId(socket).setSocket(socket).addCoreIds(socket));
        devices = new DeviceWatch(
                node.addDevices(Device.newBuilder()
                                .setKind(DeviceKind.DEVICE_KIND_GPU)
                                .setHardwareId("GPU-0"))
                        .build(),
                List.of(),
                root.resolve("devices"));
        Program smi =
                new Program(root.resolve("nvidia-smi").toString(), Program.Bounds.ofSystem(Duration.ofMinutes(1)));
        enforcer = new PowerEnforcer(
                new PowerEnforcer.Host(smi, root, root.resolve("journal"), bootId), rating, devices, millis::get);
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text + "\n");
    }

    private long read(String file) throws IOException {
        return Long.parseLong(Files.readString(root.resolve(file)).strip());
    }

    private static DesiredTask.Builder task(int gpus, long cap) {
        DesiredTask.Builder task = DesiredTask.newBuilder();
        Allocation.Builder allocation = task.getAllocationBuilder().setId("a");
        allocation.getPowerCapBuilder().setWatts(cap).setRevision(cap);
        allocation.getClaimBuilder().addCoresBuilder().setMilli(1_000);
        IntStream.range(0, gpus)
                .forEach(ordinal ->
                        allocation.getClaimBuilder().addDevicesBuilder().setMilli(1_000));
        return task;
    }

    private void desire(DesiredTask.Builder... tasks) {
        DesiredState desired = DesiredState.newBuilder()
                .addAllTasks(Stream.of(tasks).map(DesiredTask.Builder::build).toList())
                .build();
        enforcer.follow(desired);
        millis.addAndGet(5_000);
        enforcer.sync();
    }

    @Test
    void aTaskStartsOnlyUnderItsCapAndTheLimitsReturnAfterIt() throws IOException {
        assertThat(enforcer.prepare(task(1, 150).build())).isInstanceOf(Preparation.Waiting.class);
        desire(task(1, 150));
        assertThat(enforcer.prepare(task(1, 150).build())).isEqualTo(Preparation.READY);
        assertThat(read("watts")).isEqualTo(150);
        assertThat(enforcer.enforced()).extracting(EnforcedCap::getRevision).containsExactly(150L);
        desire();
        assertThat(List.of(read("watts"), read(RAPL.formatted(0)), read(RAPL.formatted(1))))
                .containsExactly(300L, 200_000_000L, 200_000_000L);
    }

    @Test
    void theHardwareCanDrawNoMoreThanTheLedgerCharges() throws IOException {
        DesiredTask.Builder task = task(0, 40);
        task.getGroupBuilder().getResourcesBuilder().setCpuFrequency("1.2GHz");
        desire(task);
        NodeSpec node = devices.snapshot().spec();
        assertThat(List.of(read(RAPL.formatted(0)), read(RAPL.formatted(1)))).containsExactly(90_000_000L, 50_000_000L);
        assertThat(PowerDraw.idleWatts(node)
                        + new PowerDraw(node, task.getAllocation().getClaim()).watts(40))
                .isEqualTo(500 + 90 + 50);
        assertThat(read(FREQUENCY)).isEqualTo(1_200_000);
        desire();
        assertThat(read(FREQUENCY)).isEqualTo(3_000_000);
    }

    @Test
    void afterACrashTheCapStaysUntilItsTaskIsKnownToBeGone() throws IOException {
        desire(task(1, 150));
        write("broken", "");
        restart("boot", new NodeRating(500, 0, 100));
        assertThat(devices.snapshot().spec().getDevices(0).getMaxWatts()).isEqualTo(300);
        Files.delete(root.resolve("broken"));
        enforcer.sync();
        assertThat(read("watts")).isEqualTo(150);
        assertThat(devices.snapshot().spec().getDevices(0).getMaxWatts()).isEqualTo(300);
        desire();
        assertThat(read("watts")).isEqualTo(300);
    }

    @Test
    void anAgentThatLostItsRatingStillRestores() throws IOException {
        desire(task(1, 150));
        restart("boot", new NodeRating(0, 0, 0));
        desire();
        assertThat(read("watts")).isEqualTo(300);
    }

    @Test
    void afterARebootTheOperatorsLimitCounts() throws IOException {
        desire(task(1, 150));
        write("watts", "250");
        restart("another boot", new NodeRating(500, 0, 0));
        desire();
        assertThat(read("watts")).isEqualTo(250);
        assertThat(devices.snapshot().spec().getDevices(0).getMaxWatts()).isEqualTo(250);
    }

    @Test
    void aCapThatWasResetIsSetAgainAndAnOldCheckConfirmsNothing() throws IOException {
        desire(task(1, 150));
        write("watts", "300");
        desire(task(1, 150));
        assertThat(read("watts")).isEqualTo(150);
        millis.addAndGet(60_000);
        assertThat(enforcer.enforced()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"denied, Insufficient Permissions", "deaf, is 300 after it was set to 150", "broken, exit code 9"})
    void aCapThatDoesNotHoldFailsTheStartAndIsNotConfirmed(String fault, String error) throws IOException {
        write(fault, "");
        desire(task(1, 150));
        assertThat(enforcer.prepare(task(1, 150).build()))
                .isInstanceOfSatisfying(
                        Preparation.Failed.class,
                        failed -> assertThat(failed.reason()).contains(error));
        assertThat(enforcer.enforced()).isEmpty();
    }

    @Test
    void aDeviceOfUnknownDrawLeavesTheNodeUnrated() throws IOException {
        write("broken", "");
        restart("boot", new NodeRating(500, 0, 0));
        assertThat(PowerDraw.isRated(devices.snapshot().spec())).isFalse();
        restart("boot", new NodeRating(500, 750, 0));
        assertThat(devices.snapshot().spec().getDevices(0).getMaxWatts()).isEqualTo(750);
        assertThat(PowerDraw.isRated(devices.snapshot().spec())).isTrue();
    }
}
