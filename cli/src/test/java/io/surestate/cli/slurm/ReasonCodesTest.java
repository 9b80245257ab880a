package io.surestate.cli.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ProtocolMessageEnum;
import io.surestate.api.WaitReasons;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobEventKind;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.Termination;
import io.surestate.api.v1.WaitCode;
import io.surestate.cli.CommandRun;
import io.surestate.cli.FakeCluster;
import io.surestate.cli.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks what Slurm's commands show for every code against the tables of the manual. */
class ReasonCodesTest {
    private static final Path PAGE = Path.of("../docs/reference/reasons.md");

    private final FakeCluster cluster = new FakeCluster();

    @AfterEach
    void end() {
        cluster.close();
    }

    private String run(String line) {
        CommandRun run = CommandRun.of(
                Map.of("SSCTL_SERVER", cluster.address(), "USER", "bob"), "", ("slurm " + line).split(" ", -1));
        assertThat(run.code()).as(run.err()).isZero();
        return run.out().strip();
    }

    /** Returns the cells after the meaning, in the code's row of a section. */
    private static List<String> documented(String section, ProtocolMessageEnum code) throws IOException {
        String name = code.getValueDescriptor().getName().replaceFirst(".*?_CODE_", "");
        String row = Files.readAllLines(PAGE).stream()
                .dropWhile(line -> !line.equals("## " + section))
                .filter(line -> line.startsWith("| `" + name + "` |"))
                .findFirst()
                .orElseThrow();
        List<String> cells = Stream.of(row.replace("`", "").split("\\|", -1))
                .map(String::strip)
                .toList();
        return cells.subList(3, cells.size() - 1);
    }

    private static GetJobResponse.Builder job(JobPhase phase) {
        GetJobResponse.Builder reply =
                Samples.ended(phase, "a text that says nothing").toBuilder().clearTasks();
        reply.getJobBuilder().getStatusBuilder().setAttempt(1);
        return reply;
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"WAIT_CODE_UNSPECIFIED", "UNRECOGNIZED"})
    void squeueShowsEveryWaitFromOneCall(WaitCode code) throws IOException {
        ListJobsResponse.Builder list = ListJobsResponse.newBuilder();
        for (int number = 1; number <= 300; number++) {
            list.addJobs(job(JobPhase.JOB_PHASE_PENDING).getJobBuilder().setUid(Integer.toHexString(number) + "-0"))
                    .addWaitReasons(WaitReasons.of(code, "NAME"));
        }
        cluster.replies.put(ListJobsRequest.class, list.build());

        assertThat(run("squeue -h -o %r").lines())
                .hasSize(300)
                .containsOnly(documented("Why a job waits", code).get(0));
        assertThat(cluster.requests)
                .singleElement()
                .matches(request -> ((ListJobsRequest) request).getIncludeWaitReasons());
    }

    @ParameterizedTest
    @CsvSource({"cpu,AssocGrpCpuLimit", "memory,AssocGrpMemLimit", "gpu,AssocGrpGRES"})
    void aQuotaIsNamedByItsResource(String resource, String expected) {
        cluster.jobs.add(job(JobPhase.JOB_PHASE_PENDING)
                .setWaitReason(WaitReasons.of(WaitCode.WAIT_CODE_QUOTA, resource))
                .build());

        assertThat(run("squeue -h -j 31 -o %r")).isEqualTo(expected);
    }

    @Test
    void sacctAsksWhyJobsWaitOnlyForAFormatThatShowsIt() {
        cluster.replies.put(
                ListJobsRequest.class,
                ListJobsResponse.newBuilder()
                        .addJobs(job(JobPhase.JOB_PHASE_PENDING).getJob())
                        .addWaitReasons(WaitReasons.of(WaitCode.WAIT_CODE_PRIORITY))
                        .build());

        run("sacct -anP -o State");
        assertThat(run("sacct -anP -o Reason")).isEqualTo("Priority");

        assertThat(cluster.requests)
                .filteredOn(ListJobsRequest.class::isInstance)
                .extracting(request -> ((ListJobsRequest) request).getIncludeWaitReasons())
                .containsExactly(false, true);
    }

    /** No line of sacct has the code STOPPED of a task, or ELEMENTS_FAILED of an array. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"END_CODE_UNSPECIFIED", "END_CODE_STOPPED", "END_CODE_ELEMENTS_FAILED", "UNRECOGNIZED"})
    void sacctShowsEveryEnd(EndCode code) throws IOException {
        Termination.Builder end = Termination.newBuilder().setCode(code);
        switch (code) {
            case END_CODE_NONZERO_EXIT, END_CODE_INIT_CONTAINER_FAILED -> end.setExitCode(3);
            case END_CODE_COMMAND_NOT_RUNNABLE -> end.setExitCode(127);
            case END_CODE_SIGNALLED -> end.setSignal(11);
            case END_CODE_OUT_OF_MEMORY, END_CODE_STORAGE_EXCEEDED -> end.setSignal(9);
            default -> {}
        }
        switch (code) {
            case END_CODE_COMPLETED -> finish(JobPhase.JOB_PHASE_SUCCEEDED, end, 0);
            case END_CODE_CANCELLED -> finish(JobPhase.JOB_PHASE_CANCELLED, end, 15);
            case END_CODE_DEPENDENCY -> finish(JobPhase.JOB_PHASE_CANCELLED, end, 0);
            case END_CODE_NODE_FAILED -> finish(JobPhase.JOB_PHASE_FAILED, end, 0);
            case END_CODE_PREEMPTED, END_CODE_MOVED, END_CODE_REQUEUED -> restart(end);
            default -> finish(JobPhase.JOB_PHASE_FAILED, end, 15);
        }

        assertThat(run("sacct -nPD -j 31 -o State,ExitCode,Reason").lines())
                .first()
                .isEqualTo(String.join("|", documented("How a job ends", code)));
    }

    /**
     * Ends the job in this phase.
     *
     * @param signal is the one that stopped the first task, which is not the one that failed
     */
    private void finish(JobPhase phase, Termination.Builder end, int signal) {
        GetJobResponse.Builder reply = job(phase);
        reply.getJobBuilder().getStatusBuilder().setTermination(end);
        reply.addTasksBuilder().setState(TaskState.TASK_STATE_CANCELLED).setSignal(signal);
        cluster.jobs.add(reply.build());
    }

    private void restart(Termination.Builder end) {
        cluster.jobs.add(Samples.ended(JobPhase.JOB_PHASE_SUCCEEDED, ""));
        cluster.replies.put(
                ListJobEventsRequest.class,
                ListJobEventsResponse.newBuilder()
                        .addEvents(JobEvent.newBuilder()
                                .setKind(JobEventKind.JOB_EVENT_KIND_RESTARTING)
                                .setAttempt(2)
                                .setTimeMillis(Samples.BIRTH + 1_000)
                                .setTermination(end))
                        .build());
    }

    @ParameterizedTest
    @CsvSource({"imex, mixed|imex: repair it, node-a", "cdi, idle|none, ''", "start-failures, idle|none, ''"})
    void sinfoShowsANodeWhoseDevicesAreAllWithheld(String condition, String expected, String listed) {
        ListNodesResponse.Builder nodes = ListNodesResponse.newBuilder().addUsages(NodeUsage.getDefaultInstance());
        Node.Builder node = nodes.addNodesBuilder().setName("node-a");
        node.getSpecBuilder().addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU);
        node.getStatusBuilder()
                .setState(NodeState.NODE_STATE_READY)
                .addConditionsBuilder()
                .setName(condition)
                .setReason("repair it");
        cluster.replies.put(ListNodesRequest.class, nodes.build());

        assertThat(run("sinfo -h -o %T|%E")).isEqualTo(expected);
        assertThat(run("sinfo -hR -o %N")).isEqualTo(listed);
        assertThat(run("sinfo -h")).contains(listed.isEmpty() ? " idle " : " mix ");
    }

    @Test
    void aJobThatWaitsForADomainShowsItsSwitches() {
        GetJobResponse.Builder reply = job(JobPhase.JOB_PHASE_PENDING);
        reply.getJobBuilder().getSpecBuilder().setMaxDomains(2);
        cluster.jobs.add(reply.build());
        assertThat(run("squeue -h -j 31 -O ReqSwitch:2,Wait4Switch")).isEqualTo("2 300");
        assertThat(run("scontrol show job 31")).contains("Switches=2@00:05:00");
    }
}
