package io.surestate.cli.job.submit;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.SubmitterIds;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Resources;
import io.surestate.cli.CommandRun;
import io.surestate.cli.FakeCluster;
import io.surestate.command.ExitCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JobOptionsTest {
    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void end() {
        cluster.close();
    }

    private CommandRun ssctl(String input, String line) {
        return CommandRun.of(Map.of("SSCTL_SERVER", cluster.address(), "DATA", "/d"), input, line.split(" ", -1));
    }

    private JobSpec submit(String input, String line) {
        CommandRun run = ssctl(input, line);
        assertThat(run.code()).as(run.err()).isZero();
        return cluster.submitted.get(cluster.submitted.size() - 1).getJob().getSpec();
    }

    @Test
    void aRepeatedPortReachesTheServerWhichRefusesIt() {
        assertThat(submit("", "job run --ports a,a -- x").getPortsList()).containsExactly("a", "a");
        assertThat(submit("{name: a, command: x, ports: [a]}", "job submit -f - --ports a,b")
                        .getPortsList())
                .containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--memory auto --cpu 2 | {memory: auto, cpu: 2}",
                "--memory 1Gi --cpu AUTO | {memory: 1Gi, cpu: auto}",
                "--memory 8Gi --cpu 2 --auto-size memory,cpu | {memory: 8Gi, cpu: 2, auto: [memory, cpu]}"
            })
    void learnedAmountsMeanTheSameAsInAJobFile(String options, String resources) {
        Resources fromFile = submit("{name: a, command: x, resources: " + resources + "}", "job submit -f -")
                .getGroups(0)
                .getResources();
        assertThat(fromFile.getAutoList()).isNotEmpty();
        assertThat(submit("", "job run " + options + " -- x").getGroups(0).getResources())
                .isEqualTo(fromFile);
    }

    @ParameterizedTest
    @CsvSource({"2400000, 2400000kHz", "low-Medium:OnDemand, medium", "highm1, high", "Performance, ''", "2400, ''"})
    void slurmsCpuFrequencyBecomesTheHighestThatItNames(String slurm, String own) {
        assertThat(submit("#!/bin/sh\n#SBATCH --cpu-freq=" + slurm + "\nx", "job submit -f -")
                        .getGroups(0)
                        .getResources()
                        .getCpuFrequency())
                .isEqualTo(own);
    }

    @Test
    void powerAndPooledAmountsMeanTheSameAsInAJobFile() {
        assertThat(submit(
                                "",
                                "job run --memory 1Gi --power-cap 0.4kW --power-min 200 --cpu-freq 2GHz --pooled-memory 1Ti --pooled-storage 2Ti -- x")
                        .getGroups(0)
                        .getResources())
                .isEqualTo(submit(
                                "{name: a, command: x, resources: {memory: 1Gi, power: {max: 400W, min: 200W}, cpuFrequency: 2GHz, pooledMemory: 1Ti, pooledStorage: 2Ti}}",
                                "job submit -f -")
                        .getGroups(0)
                        .getResources());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--cpu-freq 2400", "--cpu-freq 0GHz", "--cpu-freq 2400GHz", "--power-cap 0", "--power-min 0W"})
    void refusesAFrequencyOrPowerThatNoHardwareHas(String option) {
        assertThat(ssctl("", "job run " + option + " -- x").err()).contains(option.split(" ", -1)[0] + ": ");
        assertThat(cluster.submitted).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"max", "min"})
    void refusesZeroWattsInAJobFile(String key) {
        assertThat(ssctl("{name: a, command: x, resources: {power: {" + key + ": 0W}}}", "job submit -f -")
                        .err())
                .contains(key);
        assertThat(cluster.submitted).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "--cpu-freq 100MHz, true",
        "--cpu-freq 10GHz --cpu 1, false",
        "--auto-size share, true",
        "--auto-size share --gpus 2, true",
        "--auto-size share --gpus 1 --count 2, true",
        "--auto-size share --gpus 1, false"
    })
    void warnsOfARequestWithoutEffect(String options, boolean warns) {
        CommandRun run = ssctl("", "job run " + options + " -- x");
        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.err().contains("has no effect")).isEqualTo(warns);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void optionsMeanTheSameAsAJobFile(boolean asDirectives) {
        String options =
                "-n 4 --gres=gpu:2 --mem 4G --env DATA --chdir /w --output out/%x.log --error e.log --time 30 --not-before 2027-01-01T00:00Z --deadline 2027-01-02T00:00Z"
                        + " --after a --after-ok b,c --after-any d --dependency afternotok:e --array 0-9%2 --label k=v --annotation n=x=y --hold --type inference --priority -3 --node-selector ssd --exclusive";
        JobSpec.Builder spec = (asDirectives
                        ? submit("#!/bin/sh\n#SURESTATE " + options, "job submit -f -")
                        : submit("", "job run " + options + " -- x"))
                .toBuilder();
        assertThat(SubmitterIds.of(spec.getGroups(0))).isPresent();
        spec.getGroupsBuilder(0)
                .clearCommand()
                .addCommand("x")
                .clearSubmitDir()
                .clearTopology()
                .removeEnv(1);

        assertThat(spec.build()).isEqualTo(submit("""
    name: same
    type: INFERENCE
    timeLimit: 30m
    notBefore: 2027-01-01T00:00:00Z
    deadline: 2027-01-02T00:00:00Z
    dependencies: {after: [a], afterOk: [b, c], afterAny: [d], afterNotOk: [e]}
    array: {indices: 0-9, maxRunning: 2}
    labels: {k: v}
    annotations: {n: x=y}
    held: true
    priority: -3
    groups:
      - {name: main, count: 4, command: [x], env: {DATA: /d}, workingDir: /w, output: out/%x.log, error: e.log,
         nodeSelector: [ssd], exclusive: true, resources: {memory: 4Gi, devices: [{kind: GPU, count: 2}]}}
    """, "job submit -f -"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "#!/bin/sh\n#SURESTATE --cpu 3 --memory 8Gi --gpus 8 --time 9h -e A=file",
                "#!/bin/sh\n#SBATCH -c 3 --mem-per-cpu 8G --gres gpu:8 -t 9 --export A=file",
                "{name: a, timeLimit: 9h, groups: [{name: g, count: 1, command: [x], env: {A: file}, resources: {cpu: 3, memory: 8Gi}}]}"
            })
    void theCommandLineWinsOverTheFile(String file) {
        JobSpec spec = submit(file, "job submit -f - --mem 2G --gpus 1 --time infinite -e A=line");

        Resources resources = spec.getGroups(0).getResources();
        assertThat(List.of(resources.getCpuMillicores(), resources.getMemoryBytes(), spec.getTimeLimitMillis()))
                .containsExactly(3_000L, 2L << 30, 0L);
        assertThat(resources.getDevicesList())
                .extracting(DeviceRequest::getCount)
                .containsExactly(1);
        assertThat(spec.getGroups(0).getEnvList())
                .extracting(EnvVar::getValue)
                .contains("line")
                .doesNotContain("file");
    }

    @Test
    void outputIsAFormatOrAFile() {
        assertThat(ssctl("#!/bin/sh", "job submit -f - --output JSON --output a.log")
                        .out())
                .startsWith("{")
                .contains("a.log");
    }

    @ParameterizedTest
    @CsvSource({
        "--memory 512,512Mi or 512Gi",
        "--mem 4000,4000M or 4000G",
        "--mem 1500000,1500000M",
        "--mem 0,--exclusive",
        "--time 0,infinite",
        "-o jsno,./jsno",
        "--gpus 1 --gres gpu:2,one of them",
        "--deadline soon,now+2h"
    })
    void refusesLikelyMistakes(String options, String advice) {
        CommandRun run = ssctl("", "job run " + options + " -- x");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(advice);
    }

    @Test
    void whatAJobLeavesOutIsLeftToTheServers() {
        assertThat(submit("", "job run -- x").getGroups(0).getResources()).isEqualTo(Resources.getDefaultInstance());
    }

    @ParameterizedTest
    @ValueSource(strings = {"job run --dry-run --follow -- x", "job submit --dry-run --wait -f -"})
    void aDryRunPrintsTheJob(String line) {
        assertThat(ssctl("#!/bin/sh", line).out()).contains("groups:");
        assertThat(cluster.submitted)
                .singleElement()
                .matches(request -> request.getHeader().getValidateOnly());
    }

    @Test
    void namesANoBreakSpaceInAFileThatIsRefused() {
        assertThat(ssctl("name: a\ncommand:\u00a0x\ncount: 2\n", "job submit -f -")
                        .err())
                .contains("line 2 has a no-break space");
    }
}
