package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.server.subsystem.job.JobSubmissions;
import io.surestate.sim.driver.ReplayDriver;
import io.surestate.sim.driver.ReplayHooks;
import io.surestate.sim.external.ExternalScheduler;
import io.surestate.sim.external.PlainNodes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a user's scheduler under the driver of the benchmarks. */
@Tag("scheduling")
class SchedulerReplayTest {
    private static final long MINUTE = 60_000;
    private static final NodeSpec NODE = PlainNodes.spec(8, 1L << 40, 8, "");

    private final VirtualCluster cluster = VirtualCluster.empty();
    private final ReplayDriver driver = new ReplayDriver(cluster, ReplayHooks.NONE);
    private final List<String> starts = new ArrayList<>();

    private void submit(String name, int atMinute, int minutes) {
        Job.Builder job = Job.newBuilder().setName(name);
        job.getSpecBuilder()
                .addGroupsBuilder()
                .setName("main")
                .setCount(1)
                .addCommand("true")
                .getResourcesBuilder()
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(8);
        driver.advanceTo(atMinute * MINUTE);
        driver.submit(
                JobSubmissions.withDefaults(cluster.state(), JobSubmissions.admit(job.build(), "default", "test")),
                gang -> {
                    starts.add(name + " at " + cluster.timeMillis() / MINUTE);
                    return minutes * MINUTE;
                });
    }

    @Test
    void itPreemptsOnItsTimerAndSeesANodeFailAndReturn() throws Exception {
        cluster.register("n", NODE);
        String command = "'" + String.join("' '", Library.DEBIAN_PYTHON.tiresias("2")) + "'";
        try (ExternalScheduler scheduler = new ExternalScheduler(command, cluster)) {
            driver.delegateTo(scheduler);
            submit("long", 1, 100);
            submit("short", 2, 4);
            driver.at(30 * MINUTE, () -> driver.loseNode("n"));
            driver.at(40 * MINUTE, () -> cluster.register("n", NODE));
            driver.advanceTo(200 * MINUTE);
        }

        assertThat(starts).containsExactly("long at 1", "short at 16", "long at 20", "long at 40");
        assertThat(driver.unfinished()).isZero();
    }
}
