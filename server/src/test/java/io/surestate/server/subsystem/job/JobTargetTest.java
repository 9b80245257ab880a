package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.Job;
import io.surestate.server.api.Visibility;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.subsystem.job.batch.JobScope;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobTargetTest {
    @Test
    void aPeerRegionCannotNameAJobThatItHasNotSent() {
        BatchCluster cluster = new BatchCluster();
        Job own = cluster.submit("own", spec -> {});
        JobScope peer = new JobScope("default", true, "west", Visibility.ALL);

        for (String id : List.of(own.getName(), own.getUid())) {
            assertThatThrownBy(() -> JobTarget.of(cluster.view(), peer, id))
                    .isInstanceOf(Refused.class)
                    .hasMessageContaining("name, uid or number");
        }
    }
}
