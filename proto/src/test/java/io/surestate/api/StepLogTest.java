package io.surestate.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.limits.StepLimits;
import io.surestate.api.v1.JobStep;
import io.surestate.api.v1.JobSteps;
import io.surestate.api.v1.StepState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StepLogTest {
    @TempDir
    Path directory;

    private void append(String text) throws IOException {
        Files.writeString(
                directory.resolve(StepProtocol.STEP_LOG_FILE),
                text,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    @Test
    void aStepEndsByItsExitCodeItsLimitOrARequest() throws IOException {
        append(IntStream.range(0, 5)
                .mapToObj(id -> "start " + id + " 100 2 4 1 60 n1 my program\n")
                .collect(Collectors.joining()));
        append(
                "end 0 170 0\nend 1 110 3\nlimit 2 101 5\nend 2 106 143\ncancel 3 102\nend 3 103 137\nend 9 103 1\nnonsense\n");
        StepLogFile log = new StepLogFile(directory);

        assertThat(log.records().getStepsList())
                .extracting(JobStep::getName, JobStep::getState, JobStep::getExitCode)
                .containsExactly(
                        tuple("my program", StepState.STEP_STATE_COMPLETED, 0),
                        tuple("my program", StepState.STEP_STATE_FAILED, 3),
                        tuple("my program", StepState.STEP_STATE_TIMEOUT, 143),
                        tuple("my program", StepState.STEP_STATE_CANCELLED, 137),
                        tuple("my program", StepState.STEP_STATE_RUNNING, 0));
        assertThat(log.finalRecords().getSteps(4).getState()).isEqualTo(StepState.STEP_STATE_CANCELLED);
    }

    @Test
    @Tag("slurm")
    @Tag("smoke")
    void aHundredThousandStepsLeaveTheRunningTheFirstFailedAndTheLatest() throws IOException {
        String longText = " " + "n".repeat(200) + " " + "\u20ac".repeat(100) + "\n";
        StepLogFile log = new StepLogFile(directory);
        for (int first = 0; first < 100_000; first += 5_000) {
            append(IntStream.range(first, first + 5_000)
                    .mapToObj(id -> "start " + id + " 100 1 1 1 0" + longText
                            + (id == 7 ? "" : "end " + id + " 101 " + (id == 500 ? 1 : 0) + "\n"))
                    .collect(Collectors.joining()));
            assertThat(log.records().getTotal()).isEqualTo(first + 5_000);
        }

        JobSteps records = log.records();
        assertThat(records.getStepsList())
                .hasSize(StepLimits.RECORDS_MAX)
                .extracting(JobStep::getId)
                .startsWith(7, 500)
                .endsWith(99_999);
        assertThat(records.getSerializedSize()).isLessThan(StepLimits.RECORDS_BYTES_MAX);
        assertThat(records.getSteps(0).getName()).endsWith("\u20ac+");
    }

    @Test
    void aLineCountsOnceItIsWholeAndAnEndlessOneIsPassedOver() throws IOException {
        StepLogFile log = new StepLogFile(directory);
        append("x".repeat(200_000) + "\nstart 0 100 1 1 1 0 n1 tr");
        assertThat(log.records().getTotal()).isZero();
        append("ain\n");
        assertThat(log.records().getSteps(0).getName()).isEqualTo("train");
    }

    @Test
    void aLinkIsNotFollowed() throws IOException {
        Path other = Files.writeString(directory.resolve("other"), "start 0 100 1 1 1 0 n1 secret\n");
        Files.createSymbolicLink(directory.resolve(StepProtocol.STEP_LOG_FILE), other);
        assertThat(new StepLogFile(directory).records().getTotal()).isZero();
    }
}
