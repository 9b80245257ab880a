package io.surestate.cli.job.submit;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.TaskGroup;
import io.surestate.cli.CommandRun;
import io.surestate.cli.FakeCluster;
import io.surestate.command.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KubernetesSubmitTest {
    private static final String JOB = """
    apiVersion: batch/v1
    kind: Job
    metadata: {name: %s}
    spec:
      template:
        spec:
          containers:
            - {name: c, image: 'python:3', command: [python, fit.py], %s}
    """;

    private final FakeCluster cluster = new FakeCluster();

    @TempDir
    private Path directory;

    @AfterEach
    void end() {
        cluster.close();
    }

    private Path write(String file, String text) throws IOException {
        return Files.writeString(directory.resolve(file), text);
    }

    private CommandRun submit(Path file, String options) {
        return CommandRun.of(cluster, ("job submit -f " + file + " " + options).split(" ", 0));
    }

    private List<String> submittedNames() {
        return cluster.submitted.stream()
                .filter(request -> !request.getHeader().getValidateOnly())
                .map(request -> request.getJob().getName())
                .toList();
    }

    @Test
    void submitsAJobSavedByWindowsAndSaysHowToCopyItsImage() throws IOException {
        Path file = Files.writeString(
                directory.resolve("fit.yaml"), JOB.formatted("fit", "").replace("\n", "\r\n"), StandardCharsets.UTF_16);

        CommandRun run = submit(file, "--image-dir " + directory + " --mem 2G");

        assertThat(run.out()).as(run.err()).isEqualTo("fit submitted\n");
        assertThat(run.err()).contains("skopeo copy docker://docker.io/library/python:3");
        TaskGroup group = cluster.submitted.get(0).getJob().getSpec().getGroups(0);
        assertThat(group.getImage()).isEqualTo(directory + "/docker.io/library/python:3");
        assertThat(group.getCommandList()).containsExactly("python", "fit.py");
        assertThat(group.getResources().getMemoryBytes()).isEqualTo(2L << 30);
    }

    @Test
    void submitsADirectoryWhoseFilesShareConfigMaps() throws IOException {
        write("a.yaml", JOB.formatted("first", "envFrom: [{configMapRef: {name: tuning}}]"));
        write("b.YML", JOB.formatted("second", ""));
        write(
                "c.json",
                "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {\"name\": \"tuning\"}, \"data\": {\"RATE\": \"3\"}}");
        write("values.yaml", "replicas: 2");
        write(".a.yaml", JOB.formatted("hidden", ""));

        CommandRun run = submit(directory, "--no-image");

        assertThat(run.out()).as(run.err()).isEqualTo("first submitted\nsecond submitted\n");
        assertThat(run.err()).contains("values.yaml: no Kubernetes manifest; skipped");
        assertThat(submittedNames()).containsExactly("first", "second");
        assertThat(cluster.submitted
                        .get(0)
                        .getJob()
                        .getSpec()
                        .getGroups(0)
                        .getEnv(0)
                        .getValue())
                .isEqualTo("3");
    }

    @Test
    void submitsNothingIfTheServerRefusesOneJob() throws IOException {
        Path file = write("two.yaml", JOB.formatted("first", "") + "---\n" + JOB.formatted("second", ""));
        cluster.refusals.add(FakeCluster.refusal(ErrorCode.ERROR_CODE_UNSATISFIABLE, "no such node"));

        CommandRun run = submit(file, "--no-image");

        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).contains("stopped at job first; submitted: none", "no such node");
        assertThat(submittedNames()).isEmpty();
    }

    @Test
    void aDryRunListsAllJobs() throws IOException {
        Path file = write("two.yaml", JOB.formatted("first", "") + "---\n" + JOB.formatted("second", ""));

        CommandRun run = submit(file, "--no-image --dry-run");

        assertThat(run.out()).startsWith("jobs:").contains("first", "second");
        assertThat(submittedNames()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    lifecycle: {preStop: x} | --no-image                  | 1 | containers[0].lifecycle: no counterpart
    args: []                | --no-image --image-dir /i   | 2 | one of them
    args: []                | --no-image --volume a=b     | 2 | absolute path
    args: []                | --no-image --name same      | 2 | a different one for each job
    args: []                | --no-image --request-id 1   | 2 | given for 2 jobs
    """)
    void refusesWithTheCause(String field, String options, int exitCode, String cause) throws IOException {
        write("a.yaml", JOB.formatted("first", ""));
        write("b.yaml", JOB.formatted("second", field));

        CommandRun run = submit(directory, options);

        assertThat(run.code()).isEqualTo(exitCode);
        assertThat(run.err()).contains(cause);
        assertThat(cluster.submitted).isEmpty();
    }

    @Test
    void refusesFilesWithoutAJob() throws IOException {
        assertThat(submit(directory, "--no-image").err()).contains("no Kubernetes Job");
        assertThat(submit(write("d.yaml", "{apiVersion: apps/v1, kind: Deployment}"), "--no-image")
                        .err())
                .contains("Deployment has no counterpart", "no Kubernetes Job");
        assertThat(submit(write("own.yaml", "{name: own, command: x}"), "--no-image")
                        .err())
                .contains("apply to no other file");
        assertThat(cluster.submitted).isEmpty();
    }

    @Test
    void warnsThatABackoffLimitOfZeroAllowsASecondStart() throws IOException {
        String job = JOB.formatted("once", "");
        CommandRun run = submit(write("once.yaml", job + "  backoffLimit: 0\n"), "--no-image");
        assertThat(run.out()).isEqualTo("once submitted\n");
        assertThat(run.err()).contains("backoffLimit: 0", "--no-requeue");
        assertThat(cluster.submitted.get(0).getJob().getSpec().getNoRequeue()).isFalse();
        assertThat(submit(write("often.yaml", job), "--no-image").err()).doesNotContain("backoffLimit");
    }
}
