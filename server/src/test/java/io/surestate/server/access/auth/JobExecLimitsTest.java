package io.surestate.server.access.auth;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.server.fixture.BatchCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobExecLimitsTest {
    @Test
    void theAllocationsOfAJobBoundItsExecsAndNotThoseOfAnother() {
        BatchCluster cluster = new BatchCluster().node("a", 8);
        String wide = cluster.submit("wide", spec -> spec.getGroupsBuilder(0).setCount(3))
                .getUid();
        String other = cluster.submit("other", spec -> {}).getUid();
        cluster.advanceSeconds(1);
        JobExecLimits limits = new JobExecLimits(cluster.server::state);

        List<Runnable> open = Stream.generate(() -> limits.admit(wide))
                .limit(3 * (5 * 18 + 16 + 64))
                .toList();

        assertThatThrownBy(() -> limits.admit(wide)).hasMessageContaining("than its allocations allow");
        limits.admit(other).run();
        open.get(0).run();
        limits.admit(wide).run();
    }
}
