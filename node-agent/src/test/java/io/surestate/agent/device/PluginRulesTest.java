package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.Label;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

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

    @Test
    void everyVariableThatATaskGetsIsReserved() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/task-environment.md"));
        String names = page.substring(page.indexOf("## Variables"), page.indexOf("## Device access"))
                + "PATH HOME LANG SSCTL HYDRA_HOST_FILE OMPI_MCA_plm PRTE_MCA_plm CUDA_VISIBLE_DEVICES"
                + " NVIDIA_VISIBLE_DEVICES ROCR_VISIBLE_DEVICES ASCEND_VISIBLE_DEVICES ASCEND_RT_VISIBLE_DEVICES";

        assertThat(Pattern.compile("\\b[A-Z]{4}\\w*").matcher(names).results().map(MatchResult::group))
                .hasSizeGreaterThan(60)
                .allSatisfy(name -> assertThat(PluginRules.envProblem(Device.newBuilder()
                                .addEnv(Label.newBuilder().setKey(name).setValue("x"))
                                .build()))
                        .as(name)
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
