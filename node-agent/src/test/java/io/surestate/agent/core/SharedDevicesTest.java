package io.surestate.agent.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.driver.Tasks;
import io.surestate.agent.fake.SimulatedDriver;
import io.surestate.agent.fake.TaskScript;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DevicePeer;
import io.surestate.api.v1.DeviceShare;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tasks 0 and 1 share their devices; task 0 ends at 100 ms, task 1 at 10 s. */
class SharedDevicesTest {
    private int firstExitCode;
    private final SimulatedDriver driver = new SimulatedDriver(
            task -> isFirst(task) ? new TaskScript.Run(100, firstExitCode, 50) : new TaskScript.Run(10_000, 0, 50));
    private TaskRunner runner = new TaskRunner(driver, List.of());
    private Reconciler reconciler = new Reconciler(runner);

    private static boolean isFirst(DesiredTask task) {
        return task.getAllocation().getTask().getIndex() == 0;
    }

    private static DesiredTask.Builder holding(int number, int device) {
        DesiredTask.Builder task = Tasks.shell(number, "true").toBuilder();
        task.getAllocationBuilder()
                .getClaimBuilder()
                .addDevices(DeviceShare.newBuilder().setOrdinal(device));
        return task;
    }

    private static DesiredTask peer(int number) {
        return holding(number, number)
                .addDevicePeers(DevicePeer.newBuilder().setAllocationId("a-0").addOrdinals(0))
                .addDevicePeers(DevicePeer.newBuilder().setAllocationId("a-1").addOrdinals(1))
                .build();
    }

    private List<String> at(long millis, DesiredTask... tasks) {
        runner.poll(millis);
        reconciler.reconcile(
                DesiredState.newBuilder().addAllTasks(List.of(tasks)).build(),
                new Reconciler.StartGate(true, task -> true),
                id -> {});
        return states();
    }

    private List<String> states() {
        return reconciler.reports().stream()
                .map(report -> report.getState().name().replace("TASK_STATE_", ""))
                .toList();
    }

    @Test
    void successWaitsForPeersAlsoAfterAnAgentRestart() {
        at(0, peer(0), peer(1));
        assertThat(at(100, peer(0), peer(1))).containsExactly("RUNNING", "RUNNING");
        runner = new TaskRunner(driver, List.of());
        reconciler = new Reconciler(runner);
        assertThat(states()).containsExactly("RUNNING", "RUNNING");
        assertThat(at(10_000, peer(0), peer(1))).containsExactly("SUCCEEDED", "SUCCEEDED");
    }

    @Test
    void successWaitsForAPeerThatHasNotStarted() {
        reconciler.reconcile(
                DesiredState.newBuilder().addTasks(peer(0)).addTasks(peer(1)).build(),
                new Reconciler.StartGate(true, SharedDevicesTest::isFirst),
                id -> {});
        runner.poll(100);
        assertThat(states()).containsExactly("RUNNING");
        assertThat(at(100, peer(0), peer(1).toBuilder().setStop(true).build()))
                .containsExactly("SUCCEEDED", "CANCELLED");
    }

    @Test
    void failureStopsPeersAndIsReportedBeforeTheirEnd() {
        firstExitCode = 3;
        at(0, peer(0), peer(1));
        assertThat(at(100, peer(0), peer(1))).containsExactly("STOPPING", "STOPPING");
        assertThat(at(150, peer(0), peer(1))).containsExactly("FAILED", "STOPPING");
        assertThat(at(160, peer(1))).containsExactly("CANCELLED");
    }

    @Test
    void nothingStartsOnADeviceThatALeftoverTaskCanOpen() {
        at(0, peer(0), peer(1));
        DesiredTask next = holding(2, 0).build();
        assertThat(at(100, next)).containsExactly("STOPPING");
        assertThat(at(150, next)).containsExactly("STARTING");
    }
}
