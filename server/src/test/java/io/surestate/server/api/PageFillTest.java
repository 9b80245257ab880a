package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.FileLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ListJobsResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageFillTest {
    private static final int GRPC_DEFAULT_MAX = 4 << 20;

    @ParameterizedTest
    @ValueSource(ints = {100, 9_000, 200_000, FileLimits.MANIFEST_BYTES_MAX})
    void aPageIsTakenByAnyGrpcClient(int jobBytes) {
        Job job = Job.newBuilder().setUid("x".repeat(jobBytes)).build();
        ListJobsResponse.Builder page = ListJobsResponse.newBuilder();
        PageFill fill = new PageFill(ApiLimits.PAGE_SIZE_MAX);
        while (!fill.full()) {
            fill.add(job);
            page.addJobs(job);
        }
        assertThat(page.build().getSerializedSize()).isBetween(100 * 5_000, GRPC_DEFAULT_MAX);
    }
}
