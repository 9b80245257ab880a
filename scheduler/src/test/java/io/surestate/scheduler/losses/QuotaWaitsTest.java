package io.surestate.scheduler.losses;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.devices;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.quota.Quantities;
import io.surestate.api.v1.Loss;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.NodeCapacity;
import io.surestate.api.v1.Tenant;
import io.surestate.scheduler.tenant.TenantTree;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuotaWaitsTest {
    @Test
    void idleDevicesAreChargedToAJobOnlyWhileItsQuotaHasRoom() {
        Owner running = new Owner("capped", "running", "1");
        Owner oldest = new Owner("capped", "oldest", "2");
        Owner younger = new Owner("free", "younger", "3");
        QuotaWaits quotas = new QuotaWaits(new TenantTree(List.of(
                Tenant.newBuilder().setName("capped").setMax(devices("gpu", 4)).build())));
        List.of(running, oldest, younger).forEach(job -> quotas.add(job, Quantities.of("gpu", 4_000)));
        NodeTimeline node = new NodeTimeline();
        node.setCapacity(
                0,
                NodeCapacity.newBuilder()
                        .setDevicesMilli(8_000)
                        .setUsableMilli(8_000)
                        .build());
        node.add(new NodeTimeline.Use(0, 2 * HOUR, 4_000, LossCause.LOSS_CAUSE_WORK, running, false));
        List<Demand.Wait> waits =
                List.of(new Demand.Wait(0, 3 * HOUR, oldest), new Demand.Wait(HOUR, 3 * HOUR, younger));
        LossTally tally = new LossTally();

        LossAccounting.divide(
                Map.of("n", node),
                new Demand(quotas.mark(waits, List.of(node))),
                new LossAccounting.Window(0, 3 * HOUR),
                tally);

        Loss idle = tally.statement(0, 0, 10).getCausesList().stream()
                .filter(loss -> loss.getCause() == LossCause.LOSS_CAUSE_FREE_WHILE_WAITING)
                .findFirst()
                .orElseThrow();
        assertThat(idle.getDeviceHours()).isEqualTo(16);
        assertThat(idle.getJobsList())
                .extracting(job -> job.getName() + " " + job.getDeviceHours())
                .containsExactly("oldest 8.0", "younger 4.0");
    }
}
