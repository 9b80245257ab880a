package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static io.surestate.scheduler.cluster.TestCluster.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.JobExplanation;
import io.surestate.scheduler.estimate.Explainer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnusableHardwareTest {
    private final TestCluster cluster = new TestCluster().nodes(2, "h", 4);

    private void quarantine() {
        cluster.health("h-1", DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
        cluster.settle();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "0, false", "3600000, true", "3600000, false"})
    void nothingIsReservedForAGangThatNeedsAQuarantinedDevice(long limit, boolean reservedBefore) {
        cluster.submit(job("t", "first", 1, 1, limit), 20 * MINUTE);
        cluster.settle();
        if (!reservedBefore) {
            quarantine();
        }
        cluster.run(job("t", "gang", 2, 4, 0));
        cluster.pass(10 * MINUTE);
        assertThat(!cluster.queue.reservations().isEmpty()).isEqualTo(reservedBefore);
        quarantine();
        cluster.submit(job("t", "small", 1, 1, 0), HOUR);
        cluster.submit(job("t", "no-gpu", 1, 0, 0), HOUR);
        cluster.settle();
        assertThat(cluster.queue.reservations().all()).isEmpty();
        assertThat(cluster.runningNames()).containsExactly("first", "small", "no-gpu");

        cluster.health("h-1", DeviceHealth.DEVICE_HEALTH_HEALTHY);
        cluster.pass(MINUTE);
        assertThat(cluster.queue.reservations().all()).hasSize(1);
        cluster.pass(HOUR);
        assertThat(cluster.runningNames()).containsExactly("gang");
    }

    @Test
    void noQuotaIsReservedForItEither() {
        cluster.tenant("t", tenant -> tenant.setMax(TestCluster.devices("gpu", 8)));
        cluster.run(job("t", "first", 1, 1, 0));
        cluster.run(job("t", "gang", 2, 4, 0));
        cluster.pass(10 * MINUTE);
        cluster.run(job("t", "small", 1, 1, 0));
        assertThat(cluster.runningNames()).containsExactly("first");
        quarantine();
        assertThat(cluster.runningNames()).containsExactly("first", "small");
    }

    @Test
    void theReasonAndTheExplanationNameTheQuarantine() {
        quarantine();
        cluster.run(job("t", "endless", 1, 1, 0));
        cluster.run(job("t", "gang", 2, 4, 0));
        assertThat(cluster.reason("gang")).endsWith("; 1 device quarantined (device 0 of h-1: Xid 79)");
        JobExplanation why = Explainer.explain(cluster.snapshot("gang"), cluster.live("gang"));
        assertThat(why.getBindingConstraint()).isEqualTo("quarantine");
        assertThat(why.getWaitsForList())
                .containsExactly("hardware that is out of service: 1 device quarantined (device 0 of h-1: Xid 79)");
        assertThat(why.getConstraintsList())
                .extracting(effect -> effect.getConstraint() + " " + effect.getExcludedNodes())
                .contains("quarantine 1");
    }

    @Test
    void aQuarantineThatIsNotTheCauseDoesNotBind() {
        quarantine();
        cluster.run(job("t", "endless", 1, 4, 0));
        cluster.run(job("t", "waits", 1, 4, 0));
        JobExplanation why = Explainer.explain(cluster.snapshot("waits"), cluster.live("waits"));
        assertThat(why.getBindingConstraint()).isEqualTo("devices");
    }
}
