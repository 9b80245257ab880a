package io.surestate.server.subsystem.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.Telemetry;
import java.util.List;
import org.junit.jupiter.api.Test;

class EncodedSampleTest {
    private final EncodedSample sample = new EncodedSample();

    private static LiveUsage usage(String id, long memory) {
        return LiveUsage.newBuilder().setAllocationId(id).setMemoryBytes(memory).build();
    }

    @Test
    void aSampleReplacesTheLastAndLeavesWhatWasReadUnchanged() {
        assertThat(sample.telemetry()).isEqualTo(Telemetry.getDefaultInstance());
        sample.replace(Telemetry.newBuilder().setLoadMilli(5).build(), List.of(usage("a", 1), usage("b", 2)));
        LiveUsage read = sample.usage("a").orElseThrow();
        sample.replace(Telemetry.newBuilder().setLoadMilli(6).build(), List.of(usage("c", 3), usage("b", 4)));
        assertThat(read).isEqualTo(usage("a", 1));
        assertThat(sample.usage("a")).isEmpty();
        assertThat(sample.usage("b")).contains(usage("b", 4));
        assertThat(sample.telemetry().getLoadMilli()).isEqualTo(6);
        sample.replace(Telemetry.getDefaultInstance(), List.of());
        assertThat(sample.usage("b")).isEmpty();
    }

    @Test
    void idsWithTheSameHashAreToldApart() {
        sample.replace(Telemetry.getDefaultInstance(), List.of(usage("Aa", 1), usage("BB", 2)));
        assertThat(sample.usage("Aa")).contains(usage("Aa", 1));
        assertThat(sample.usage("C#")).isEmpty();
    }
}
