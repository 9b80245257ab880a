package io.surestate.server.subsystem.submithook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.Role;
import io.surestate.api.v1.TaskGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubmitHookTest {
    private static final Path EXAMPLE =
            Path.of("../conf/examples/hooks/submit-hook.py").toAbsolutePath();
    private static final Duration PATIENT = Duration.ofSeconds(10);

    private final List<String> results = new ArrayList<>();
    private final Job.Builder job =
            Job.newBuilder().setName("train").setTenant("vision").setPrincipal("alice");
    private final TaskGroup.Builder group =
            job.getSpecBuilder().addGroupsBuilder().setName("main").setCount(1);
    private long nanos;

    @TempDir
    private Path directory;

    private Path script(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("hook"), "#!/bin/sh\n" + text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private Review review(SubmitHookConfig config, Executor threads) {
        return new SubmitHook(config, threads, () -> nanos, results::add)
                .review(
                        job.build(),
                        Identity.newBuilder().setRole(Role.ROLE_MEMBER).build(),
                        RequestHeader.getDefaultInstance())
                .join();
    }

    private Review review(Path program) {
        return review(new SubmitHookConfig(program, PATIENT, false, null), Runnable::run);
    }

    private static String message(Review review) {
        return review.refusal().orElseThrow().detail().getMessage();
    }

    @Test
    void theExampleChoosesThePartitionTheQosAndTheNodes() {
        group.setSubmitDir("/scratch2/alice")
                .getResourcesBuilder()
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(2);

        JobSpec amended = review(EXAMPLE).job().getSpec();

        assertThat(JobClasses.of(amended)).containsExactly("gpu", "short");
        assertThat(amended.getTimeLimitMillis()).isEqualTo(3_600_000);
        assertThat(amended.getGroups(0).getNodeSelectorList()).containsExactly("scratch2");
        assertThat(results).containsExactly("amended");
    }

    @Test
    void theExampleRefusesAJobWithoutGpusInTheirPartition() {
        job.getSpecBuilder().setJobClass("gpu");

        assertThat(message(review(EXAMPLE))).endsWith("is for jobs with GPUs; add --gpus");
    }

    @Test
    void theHookSeesNeitherVariablesNorTheCommand() throws IOException {
        group.addCommand("CLASSIFIED").addEnvBuilder().setName("KEY").setValue("CLASSIFIED".repeat(20_000));
        Path seen = directory.resolve("seen");

        Review review = review(script("cat >" + seen + "; echo '{\"allow\": true}'"));

        assertThat(review).isEqualTo(Review.allowed(job.build()));
        assertThat(seen)
                .content()
                .contains("\"user\":\"alice\"", "\"role\":\"member\"")
                .doesNotContain("CLASSIFIED");
    }

    @Test
    void theHookAmendsAmountsAndTheTenantAndWarns() throws IOException {
        group.addEnvBuilder().setName("SLURM_MEM_PER_CPU").setValue("100");

        Review review = review(script("""
                echo '{"allow": true, "message": "unused", "warning": "rounded up", "amend":
                  {"cpuMillicores": 8000, "memoryBytes": 8589934592, "exclusive": true, "tenant": "speech"}}'
                """));

        TaskGroup amended = review.job().getSpec().getGroups(0);
        assertThat(review.warnings()).containsExactly("rounded up");
        assertThat(review.job().getTenant()).isEqualTo("speech");
        assertThat(amended.getResources().getCpuMillicores()).isEqualTo(8_000);
        assertThat(amended.getResources().getMemoryBytes()).isEqualTo(8L << 30);
        assertThat(amended.getExclusive() && amended.getAllDevices()).isTrue();
        assertThat(amended.getEnvList())
                .extracting(EnvVar::getName, EnvVar::getValue)
                .containsExactly(tuple("SLURM_MEM_PER_NODE", "8192"));
    }

    @Test
    void aMessageCannotControlATerminal() throws IOException {
        Review review = review(script("printf %s '{\"allow\": false, \"message\": \"no\\u001b[2J\\nway\"}'"));

        assertThat(message(review)).endsWith(": no [2J way");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "true",
                "echo PRIVATE; exit 3",
                "echo PRIVATE; echo '{\"allow\": true}'",
                "echo '{\"allow\": \"yes\"}'",
                "echo '{\"allow\": true, \"ammend\": {}}'",
                "echo '{\"allow\": true, \"amend\": {\"principal\": \"x\"}}'",
                "echo '{\"allow\": true, \"amend\": {\"qos\": \"a\", \"timeLimitSeconds\": 1e30}}'"
            })
    void aBrokenHookRefusesUnlessItMayFail(String text) throws IOException {
        assertThat(message(review(script(text))))
                .startsWith("submit hook: failed")
                .doesNotContain("PRIVATE");
        assertThat(review(new SubmitHookConfig(script(text), PATIENT, true, null), Runnable::run))
                .isEqualTo(Review.allowed(job.build()));
        assertThat(results).containsExactly("failed", "failed");
    }

    @Test
    void aHookThatHangsFails() throws IOException {
        Review review = review(
                new SubmitHookConfig(script("exec sleep 600"), Duration.ofMillis(100), false, null), Runnable::run);

        assertThat(message(review)).startsWith("submit hook: failed");
    }

    @Test
    void anOverloadIsNoWayPastTheHook() throws IOException {
        SubmitHookConfig lenient = new SubmitHookConfig(script("echo '{\"allow\": true}'"), PATIENT, true, null);

        Review late = review(lenient, work -> {
            nanos += SubmitHook.WAIT_MAX.toNanos() + 1;
            work.run();
        });
        Review full = review(lenient, work -> {
            throw new RejectedExecutionException();
        });

        assertThat(Stream.of(late, full)
                        .map(one -> one.refusal().orElseThrow().detail().getCode()))
                .containsOnly(ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED);
    }
}
