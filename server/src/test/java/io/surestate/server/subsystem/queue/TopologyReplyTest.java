package io.surestate.server.subsystem.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.DomainSummary;
import io.surestate.api.v1.TopologySummary;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class TopologyReplyTest {
    @Test
    void cutsALongListOfDomainsAndCountsTheRest() {
        DomainSummary domain =
                DomainSummary.newBuilder().setPath("r".repeat(500)).build();

        TopologySummary cut = QueueQueries.bounded(TopologySummary.newBuilder()
                .addAllDomains(Collections.nCopies(20_000, domain))
                .build());

        assertThat(cut.getSerializedSize() / (double) ApiLimits.PAGE_BYTES_MAX).isBetween(1.0, 1.1);
        assertThat(cut.getDomainsCount() + cut.getOmittedDomains()).isEqualTo(20_000);
    }
}
