package io.surestate.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.Termination;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The texts are those that releases before 0.4.0 have stored. */
class TerminationsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    task g/0 failed: exit code 3; no attempt is left | NONZERO_EXIT | 3 | 0
    task g/0 failed: exit code 1: no such file: out of memory.txt | NONZERO_EXIT | 1 | 0
    task g/0 failed: exit code 127: command not found: x | COMMAND_NOT_RUNNABLE | 127 | 0
    task g/0 failed: signal 11; no attempt is left | SIGNALLED | 0 | 11
    task g/0 failed: killed by signal 9 (SIGKILL): out of memory (limit: 1Gi) | OUT_OF_MEMORY | 0 | 9
    task g/0 failed: killed by signal 9: it needed more memory than the 9 bytes that it holds | OUT_OF_MEMORY | 0 | 9
    task g/0 failed: killed by signal 9, after it had used all of the 1Gi of memory that it holds | SIGNALLED | 0 | 9
    task g/0 failed: init container fetch: exit code 2; no attempt is left | INIT_CONTAINER_FAILED | 2 | 0
    task g/0 failed: its launcher was killed; how the program ended is unknown | EXIT_UNKNOWN | 0 | 0
    task g/0 failed: cannot be started: out of memory | LAUNCH_FAILED | 0 | 0
    task g/0 failed: start: not prepared within 5m | LAUNCH_FAILED | 0 | 0
    task g/0 lost: the machine was restarted; too many losses | NODE_FAILED | 0 | 0
    task g/0 did not start: prolog: exit code 1 | PROLOG_FAILED | 0 | 0
    something else | UNSPECIFIED | 0 | 0
    """)
    void classifiesAFailedJobWithoutACode(String reason, String code, int exitCode, int signal) {
        JobStatus status = JobStatus.newBuilder()
                .setPhase(JobPhase.JOB_PHASE_FAILED)
                .setReason(reason)
                .build();

        assertThat(Terminations.of(status))
                .isEqualTo(Termination.newBuilder()
                        .setCode(EndCode.valueOf("END_CODE_" + code))
                        .setExitCode(exitCode)
                        .setSignal(signal)
                        .build());
    }

    @Test
    void aCodeOverridesTheText() {
        Task task = Task.newBuilder()
                .setState(TaskState.TASK_STATE_FAILED)
                .setSignal(9)
                .setReason("cannot be started: out of memory")
                .setEndCode(EndCode.END_CODE_SIGNALLED)
                .build();

        assertThat(Terminations.of(task).getCode()).isEqualTo(EndCode.END_CODE_SIGNALLED);
    }

    @Test
    void aLaterReleasesFailureToStartIsKeptAndRecognized() {
        Termination end = Terminations.of(TaskReport.newBuilder()
                .setState(TaskState.TASK_STATE_FAILED)
                .setEndCodeValue(39)
                .build());

        assertThat(end.getCodeValue()).isEqualTo(39);
        assertThat(Terminations.isStartFailure(end)).isTrue();
    }
}
