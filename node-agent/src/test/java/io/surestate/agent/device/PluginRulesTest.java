package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.Label;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PluginRulesTest {
    @TempDir
    Path root;

    private DeviceSource.Finding list(String keys) {
        FakeTools.write(root, "plugin", "echo 'devices: [{kind: QPU, hardwareId: q, " + keys + "}]'");
        return new PluginSource("plugin", root.resolve("plugin"), Program.Bounds.ofSystem(Duration.ofMinutes(1)))
                .refresh();
    }

    static Stream<String> badVariables() {
        return Stream.of(
                "LD_PRELOAD: x",
                "A|B: x",
                "1A: x",
                "A: \"\"",
                "A: \"x,y\"",
                "A: " + "x".repeat(257),
                Stream.iterate(0, n -> n + 1)
                        .limit(17)
                        .map(n -> "A" + n + ": x")
                        .collect(Collectors.joining(", ")));
    }

    @ParameterizedTest
    @MethodSource("badVariables")
    void aBadVariableFailsTheListing(String env) {
        assertThat(list("env: {" + env + "}"))
                .isInstanceOfSatisfying(
                        DeviceSource.Failed.class,
                        failed -> assertThat(failed.reason()).contains("devices[0].env", "(expected: "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"task", "batch"})
    void everyReleasedVariableIsReserved(String kind) throws IOException {
        assertThat(Files.readAllLines(Path.of("../testkit/src/test/resources/released", kind + "-variables.txt")))
                .isNotEmpty()
                .allSatisfy(name -> assertThat(PluginRules.envProblem(Device.newBuilder()
                                .addEnv(Label.newBuilder().setKey(name).setValue("x"))
                                .build()))
                        .isPresent());
    }

    @Test
    void aBadFileIsReportedAndItsDeviceStays() {
        DeviceSource.Found found = (DeviceSource.Found) list("files: [qpu0, /dev/qpu0], env: {PORT: 7}");
        assertThat(found.trouble()).contains("devices[0].files", "an absolute path");
        assertThat(found.part().getDevices(0).getFilesList()).containsExactly("/dev/qpu0");
        assertThat(found.part().getDevices(0).getEnv(0).getValue()).isEqualTo("7");
    }
}
