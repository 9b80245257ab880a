package io.surestate.scheduler.cluster;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static io.surestate.scheduler.cluster.TestCluster.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Two device models share no node, and one tenant uses both. */
class IndependentPartsTest {
    private final TestCluster cluster = new TestCluster().nodes(2, "a", 4).nodes(4, "b", 4);

    private static Job.Builder on(String model, String name, int nodes, long limit, int priority) {
        Job.Builder job = TestCluster.job("t", name, nodes, 4, limit);
        job.getSpecBuilder()
                .setPriority(priority)
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .getDevicesBuilder(0)
                .setModel(model);
        return job;
    }

    @Test
    void aLargeJobKeepsItsReservationBesideABlockedJobOfAnotherPart() {
        cluster.run(on("a", "holder", 2, 48 * HOUR, 0));
        cluster.run(on("a", "blocked", 1, HOUR, 20));
        IntStream.rangeClosed(1, 4).forEach(at -> cluster.run(on("b", "first" + at, 1, at * HOUR, 0)));
        cluster.run(on("b", "large", 4, HOUR, 10));
        IntStream.range(0, 4).forEach(at -> cluster.run(on("b", "long" + at, 1, 24 * HOUR, 0)));
        cluster.run(on("b", "short", 1, HOUR, 0));
        assertThat(cluster.queue.reservations().all())
                .extracting(one -> one.job().getName())
                .containsExactly("blocked", "large");

        cluster.pass(6 * HOUR);

        assertThat(Stream.of("short", "large", "long0").map(cluster::startOf))
                .containsExactly(HOUR, 4 * HOUR, 5 * HOUR);
    }

    @Test
    void aJobThatSpansBothPartsComesBeforeLaterJobsOfEither() {
        cluster.run(on("a", "holder", 2, 48 * HOUR, 0));
        cluster.run(on("b", "first", 4, HOUR, 0));
        cluster.run(on("a", "blocked", 1, HOUR, 20));
        cluster.run(on("", "anywhere", 4, HOUR, 10));
        cluster.run(on("b", "later", 4, HOUR, 0));

        cluster.pass(3 * HOUR);

        assertThat(Stream.of("anywhere", "later").map(cluster::startOf)).containsExactly(HOUR, 2 * HOUR);
    }

    @Test
    void aGangGrowsBesideJobsThatWaitForQuotaOrForAnotherPart() {
        cluster.tenant("small", tenant -> tenant.setMax(TestCluster.devices("gpu", 4)));
        cluster.run(on("a", "within", 1, 0, 0).setTenant("small"));
        cluster.run(on("b", "first", 2, MINUTE, 0));
        Job.Builder elastic = on("b", "elastic", 4, 0, 0);
        elastic.getSpecBuilder().getGroupsBuilder(0).setMinCount(1);
        cluster.run(elastic);
        cluster.run(on("b", "beyond", 1, 0, 0).setTenant("small"));
        cluster.run(on("a", "elsewhere", 2, 0, 0));

        cluster.pass(MINUTE);

        assertThat(cluster.nodesOf("elastic")).hasSize(4);
    }
}
