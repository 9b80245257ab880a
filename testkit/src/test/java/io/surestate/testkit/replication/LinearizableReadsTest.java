package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.JvmCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads that arrive together share one question to the leader, which must outlive the read that asked it first. */
@Tag("replication")
@Tag("smoke")
class LinearizableReadsTest {
    private static final int CALLERS = 8;
    private static final int READS = 100;

    /** A read fails during an election, or after the election timeout, so a pause of this JVM must not reach it. */
    private static final ClusterLayout.Timing STEADY_LEADER = new ClusterLayout.Timing(
            Duration.ofMinutes(2), Duration.ofSeconds(1), Duration.ofSeconds(1), Duration.ofSeconds(20));

    @TempDir
    private Path directory;

    @Test
    void readsThatArriveTogetherAtAFollowerAreAllAnswered() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 3).with(STEADY_LEADER);
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
        try (JvmCluster cluster = JvmCluster.start(layout);
                Api api = Api.of(layout)) {
            api.submit(Api.shellJob("first", 1, "true"));
            int follower = (cluster.leader().orElseThrow() + 1) % 3;
            ManagedChannel channel = ManagedChannelBuilder.forTarget(
                            layout.endpoint(follower).toString())
                    .usePlaintext()
                    .build();
            List<Future<List<String>>> callers = new ArrayList<>();
            for (int caller = 0; caller < CALLERS; caller++) {
                callers.add(threads.submit(() -> failuresOf(channel)));
            }
            for (Future<List<String>> caller : callers) {
                assertThat(caller.get()).isEmpty();
            }
            channel.shutdownNow();
        } finally {
            threads.shutdownNow();
        }
    }

    /** Without the client library, which would ask again. */
    private static List<String> failuresOf(ManagedChannel channel) {
        List<String> failures = new ArrayList<>();
        for (int read = 0; read < READS; read++) {
            try {
                assertThat(JobsGrpc.newBlockingStub(channel)
                                .listJobs(ListJobsRequest.getDefaultInstance())
                                .getJobsCount())
                        .isEqualTo(1);
            } catch (StatusRuntimeException failed) {
                failures.add(failed.toString());
            }
        }
        return failures;
    }
}
