package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.RestartStatus;
import io.surestate.statemachine.state.value.JobState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class JobTransitionTest {
    private static final Path PAGE = Path.of("../docs/develop/architecture.md");

    private static JobStatus.Builder statusIn(JobState state) {
        JobStatus.Builder status =
                JobStatus.newBuilder().setPhase(state.phase()).setCompleting(state == JobState.COMPLETING);
        return state.restartsInPlace() ? status.setRestart(RestartStatus.getDefaultInstance()) : status;
    }

    @ParameterizedTest
    @EnumSource
    void leadsToItsStateOrIsRefused(JobTransition transition) {
        for (JobState state : JobState.values()) {
            JobStatus.Builder status = statusIn(state);
            if (transition.from().contains(state)) {
                assertThat(JobState.of(transition.applyTo(status))).isEqualTo(transition.to());
            } else {
                assertThatIllegalStateException()
                        .isThrownBy(() -> transition.applyTo(status))
                        .withMessageContainingAll(state.name(), transition.name());
                assertThat(JobState.of(status)).isEqualTo(state);
            }
        }
    }

    @Test
    void onlyFinalStatesHaveNoWayOutButARequeue() {
        assertThat(Stream.of(JobState.values())
                        .filter(state -> Stream.of(JobTransition.values())
                                .filter(transition -> transition != JobTransition.REQUEUE_FINISHED)
                                .noneMatch(transition -> transition.from().contains(state))))
                .containsExactly(JobState.SUCCEEDED, JobState.FAILED, JobState.CANCELLED);
    }

    /** The diagram has the transitions of gangs, and the table below it has those that it would not show legibly. */
    @Test
    void architecturePageShowsEveryTransition() throws IOException {
        List<String> lines = Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.equals("## A job's life"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .map(String::strip)
                .toList();
        assertThat(lines.stream().filter(line -> line.contains(" --> ") || line.matches("\\| `[A-Z_]+` \\|.*")))
                .containsExactlyInAnyOrderElementsOf(Stream.of(JobTransition.values())
                        .flatMap(transition -> isDrawn(transition) ? arrows(transition) : Stream.of(row(transition)))
                        .toList());
    }

    private static boolean isDrawn(JobTransition transition) {
        return transition != JobTransition.CANCEL
                && transition != JobTransition.EXPIRE
                && transition != JobTransition.REQUEUE_FINISHED
                && !transition.name().startsWith("MIRROR_");
    }

    private static Stream<String> arrows(JobTransition transition) {
        return transition.from().stream().map(from -> from + " --> " + transition.to() + ": " + transition);
    }

    private static String row(JobTransition transition) {
        String from = transition.from().stream().map(JobState::name).collect(Collectors.joining(", "));
        return "| `" + transition + "` | " + from + " | " + transition.to() + " |";
    }
}
