package io.surestate.agent;

import static io.surestate.agent.supervision.RealProcesses.await;
import static io.surestate.agent.supervision.RealProcesses.lives;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.agent.device.FakeTools;
import io.surestate.agent.device.FakeTools.Gpu;
import io.surestate.agent.driver.Tasks;
import io.surestate.agent.supervision.FakeMps;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.ShareEnforcement;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What a whole agent tells its leader about devices, whose {@code nvidia-smi} is a script. */
@Tag("agent")
class AgentDevicesTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path root;

    private AgentProgram program;
    private FakeLeader leader;

    @BeforeEach
    void lead() throws IOException {
        program = new AgentProgram(root);
        leader = program.leader();
    }

    @AfterEach
    void endEverything() throws IOException {
        program.close();
    }

    @Test
    void whatBecomesOfGpusIsHeardWhileTheirTasksRunOn() throws IOException {
        Path tools = Files.createDirectory(root.resolve("tools"));
        FakeTools.nvidia(tools, Gpu.healthy(0), Gpu.healthy(1));
        program.start("discovery: {programLimit: 3s, programPath: \"" + tools + ":/usr/bin:/bin\"}\n");
        await("hello", () -> leader.hellos.size() == 1);
        assertThat(leader.hellos.get(0).getSpec().getDevicesCount()).isEqualTo(2);
        leader.want(Tasks.shell(1, AgentProgram.ENDLESS));
        program.awaitState("a-1", TaskState.TASK_STATE_RUNNING);
        long pid = leader.report("a-1").getPid();
        await("readings", () -> leader.telemetry.stream().anyMatch(reading -> reading.getDevicesCount() == 2));

        FakeTools.nvidia(tools, Gpu.healthy(0));
        await("the loss", () -> leader.devices.containsKey(1));
        assertThat(leader.device(1).getReason()).isEqualTo("nvidia-smi no longer lists it");
        await(
                "readings of links",
                () -> leader.telemetry.stream()
                        .anyMatch(reading -> reading.getDevicesCount() > 0
                                && reading.getDevices(0).getDeviceLinkErrors() == 1));
        FakeTools.nvidia(tools, Gpu.healthy(0).withErrors(2), Gpu.healthy(1));
        await("the errors", () -> leader.devices.containsKey(0));
        await("the return", () -> leader.device(1).getHealth() == DeviceHealth.DEVICE_HEALTH_HEALTHY);

        FakeTools.write(tools, "nvidia-smi", "sleep 1000");
        await("a condition", () -> !leader.conditions.isEmpty());
        assertThat(leader.conditions.get(0).getConditions(0).getReason())
                .isEqualTo("nvidia-smi -q -x: timed out after 3000 ms");
        assertThat(leader.hellos).hasSize(1);

        FakeTools.nvidia(tools, Gpu.healthy(0).cut(1, 2), Gpu.healthy(1));
        await("another hello", () -> leader.hellos.size() == 2);
        assertThat(leader.hellos.get(1).getSpec().getDevicesList())
                .extracting(Device::getOrdinal, Device::getParentPlusOne)
                .containsExactly(tuple(0, 0), tuple(1, 0), tuple(2, 1), tuple(3, 1));
        assertThat(leader.hellos.get(1).getInventory(0).getPid()).isEqualTo(pid);
        assertThat(lives(pid)).isTrue();
    }

    @Test
    void anAgentWhoseToolHangsSaysHelloWithTheDevicesThatItHad() throws IOException {
        Path tools = Files.createDirectory(root.resolve("tools"));
        FakeTools.nvidia(tools, Gpu.healthy(0), Gpu.healthy(1));
        String discovery = "discovery: {programLimit: 1m, programPath: \"" + tools + ":/usr/bin:/bin\"}\n";
        program.start(discovery);
        await("hello", () -> leader.hellos.size() == 1);
        program.kill();
        FakeTools.write(tools, "nvidia-smi", "exec sleep 1000");
        program.start(discovery);
        await("another hello", () -> leader.hellos.size() == 2);
        assertThat(leader.hellos.get(1).getSpec())
                .isEqualTo(leader.hellos.get(0).getSpec());
    }

    @Test
    void aNewNodeNumbersItsDevicesInTheOrderOfTheSourcesAndNotOfTheirAnswers() throws IOException {
        Path tools = Files.createDirectory(root.resolve("tools"));
        Path quick = Files.createDirectory(root.resolve("quick"));
        FakeTools.nvidia(quick, Gpu.healthy(0));
        FakeTools.write(tools, "nvidia-smi", "[ $1 != -q ] || sleep 0.5; exec " + quick + "/nvidia-smi \"$@\"");
        FakeTools.write(tools, "dpus", "echo 'devices: [{ordinal: 0, kind: DPU, vendor: V, model: M, hardwareId: d}]'");
        program.start("discovery: {programPath: \"" + tools + ":/usr/bin:/bin\", plugins: [" + tools + "/dpus]}\n");

        await(
                "both devices",
                () -> leader.hellos.stream().anyMatch(hello -> hello.getSpec().getDevicesCount() == 2));
        assertThat(leader.hellos.get(leader.hellos.size() - 1).getSpec().getDevicesList())
                .extracting(Device::getVendor)
                .containsExactly("NVIDIA", "V");
    }

    @Test
    void sharesAreEnforcedOnlyWhileMpsAnswers() throws IOException {
        Path mps = FakeMps.in(root).pipeDirectory();
        FakeTools.nvidia(mps, Gpu.healthy(0));
        program.start(
                "discovery: {programPath: \"" + mps + ":/usr/bin:/bin\"}\ndrivers: {mpsPipeDirectory: " + mps + "}\n");
        awaitEnforcement(ShareEnforcement.SHARE_ENFORCEMENT_CUDA_MPS);
        leader.want(quarterGpu(1));
        program.awaitState("a-1", TaskState.TASK_STATE_SUCCEEDED);

        Files.delete(mps.resolve("control"));
        leader.want(quarterGpu(2));
        program.awaitState("a-2", TaskState.TASK_STATE_FAILED);
        assertThat(leader.report("a-2").getReason()).contains("Cannot find MPS control daemon");
        awaitEnforcement(ShareEnforcement.SHARE_ENFORCEMENT_UNSPECIFIED);
        await("a condition", () -> !leader.conditions.isEmpty());
        assertThat(leader.conditions.get(0).getConditions(0).getName()).isEqualTo("mps");
    }

    private void awaitEnforcement(ShareEnforcement expected) {
        leader.telemetry.clear();
        await(
                expected.name(),
                () -> leader.telemetry.stream()
                        .flatMap(reading -> reading.getDevicesList().stream())
                        .anyMatch(gpu -> gpu.getShareEnforcement() == expected));
    }

    private static DesiredTask quarterGpu(int number) {
        String variable = "CUDA_MPS_ACTIVE_THREAD_PERCENTAGE";
        DesiredTask.Builder task =
                Tasks.withEnv(Tasks.shell(number, "[ $" + variable + " = 25 ]"), variable, "100").toBuilder();
        task.getAllocationBuilder().getClaimBuilder().addDevicesBuilder().setMilli(250);
        return task.build();
    }
}
