package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.DeviceSharing;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.Mount;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.Script;
import io.surestate.slurm.options.SlurmOptions;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerJobTest {
    private final Submitter submitter = new Submitter(
            Map.of("HOME", "/home/al", "PATH", "/opt/bin", "RATE", "1"),
            Path.of("/proj"),
            ZonedDateTime.parse("2027-01-01T00:00Z"),
            warning -> {});

    private SbatchJob job(String options) {
        Script script = Script.of("job.sh", "#!/bin/bash -e\n#SBATCH " + options + "\necho\n");
        return new SbatchJob(
                script,
                SbatchOptions.merge(script, new SlurmOptions(SbatchOptions.SBATCH), submitter),
                submitter,
                new SbatchJobTest());
    }

    @Test
    void aScriptRunsInOneContainer() {
        TaskGroup group =
                job("--container-image='nvcr.io#nvidia/pytorch:25.01-py3' --container-mounts=/data:/d:ro,./out:/out,/s")
                        .spec(List.of("one"), Map.of())
                        .getGroups(0);
        assertThat(group.getImage()).isEqualTo("nvcr.io/nvidia/pytorch:25.01-py3");
        assertThat(group.getMountsList())
                .extracting(Mount::getSource, Mount::getTarget, Mount::getReadOnly)
                .containsExactly(tuple("/data", "/d", true), tuple("/proj/out", "/out", false), tuple("/s", "", false));
        assertThat(group.getCommandList()).startsWith("/bin/sh", "-c").endsWith("/bin/bash -e", "one");
        assertThat(group.getEnvList())
                .extracting(EnvVar::getName)
                .contains("RATE")
                .doesNotContain("HOME", "PATH");
        assertThat(group.getSubmitDir() + "/" + group.getOutput()).isEqualTo("/proj/slurm-%j.out");
    }

    @Test
    void eachTaskOfSrunGetsItsPartOfTheNode() {
        TaskGroup group = job("--container-image=python -N2 --ntasks-per-node=4 -c2 --mem=4G --gpus-per-node=8")
                .containerTasks(List.of("train"))
                .getGroups(0);
        assertThat(group.getCount()).isEqualTo(8);
        assertThat(group.getTopology().getMaxPerDomain()).isEqualTo(4);
        assertThat(group.getResources().getCpuMillicores()).isEqualTo(2_000);
        assertThat(group.getResources().getMemoryBytes()).isEqualTo(1L << 30);
        assertThat(group.getResources().getDevices(0).getCount()).isEqualTo(2);
        assertThat(group.getDeviceSharing()).isEqualTo(DeviceSharing.DEVICE_SHARING_ALL);
        assertThat(group.getCommandList()).containsExactly("train");
        assertThat(group.getEnvList())
                .extracting(EnvVar::getName)
                .contains("PMI_FD", "SLURM_STEP_ID", "PMIX_NAMESPACE");
    }

    @ParameterizedTest
    @CsvSource({
        "--container-image=python -N2, one node",
        "--container-image=Python, lower case",
        "--container-image=python --container-mounts=/a:b, absolute target",
        "--container-workdir=/w, only with --container-image"
    })
    void refusesWhatItCannotDo(String options, String advice) {
        assertThatThrownBy(() -> job(options).spec(List.of(), Map.of())).hasMessageContaining(advice);
    }
}
