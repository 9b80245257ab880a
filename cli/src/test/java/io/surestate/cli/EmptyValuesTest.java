package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An unset shell variable must not stand for "all jobs" or "this directory". */
class EmptyValuesTest {
    @ParameterizedTest
    @CsvSource({"region fence west --stopped --confirm west --job=, --job", "job run --upload= -- true, --upload"})
    void areRefused(String line, String option) {
        try (FakeCluster cluster = new FakeCluster()) {
            CommandRun run = CommandRun.of(cluster, line.split(" ", -1));

            assertThat(run.code()).as(run.err()).isEqualTo(2);
            assertThat(run.err()).contains(option + ": ");
        }
    }
}
