package io.surestate.server.api.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Plan;
import io.surestate.api.v1.Recurrence;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.scheduler.virtual.VirtualCluster;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class WindowStartsTest {
    private final VirtualCluster cluster = VirtualCluster.empty();

    private List<Instant> startsOn(String node) {
        Envelope.Builder command = Envelope.newBuilder();
        Plan.Builder plan = command.getCommitPlanBuilder().getPlanBuilder();
        plan.addGangsBuilder().addPlacementsBuilder().setNode(node);
        long now = Instant.parse("2031-07-01T12:00:00Z").toEpochMilli();
        WindowStarts.addTo(command, cluster.state(), now);
        return command.getCommitPlan().getWindowStartsList().stream()
                .map(start -> Instant.ofEpochMilli(start.getStartMillis()))
                .toList();
    }

    @Test
    void aWindowKeepsItsLocalTimeAndIsSentOnlyWhereItMatters() {
        PutResources.Builder put = PutResources.newBuilder();
        put.addResourcesBuilder()
                .getReservationBuilder()
                .setName("nightly")
                .addNodes("n1")
                .setStartMillis(Instant.parse("2031-01-31T21:00:00Z").toEpochMilli())
                .setDurationMillis(60_000)
                .setRepeat(Recurrence.RECURRENCE_DAILY)
                .setTimeZone("Europe/Berlin");
        cluster.apply(Envelope.newBuilder().setPutResources(put));

        assertThat(startsOn("n1")).containsExactly(Instant.parse("2031-07-01T20:00:00Z"));
        assertThat(startsOn("n2")).isEmpty();
    }
}
