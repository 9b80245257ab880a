package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.surestate.api.limits.CommandStreamLimits;
import io.surestate.api.v1.AcknowledgeOutcomesRequest;
import io.surestate.api.v1.CommandsGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ReleaseAllocationsRequest;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.StreamCommandsRequest;
import io.surestate.api.v1.StreamCommandsResponse;
import io.surestate.api.v1.StreamedCommand;
import io.surestate.api.v1.StreamedResult;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.client.ClusterClient;
import io.surestate.testkit.cluster.Api;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stream of commands on three real servers with identities on. */
class CommandStreamTest {
    private static SecuredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = new SecuredCluster(directory);
        cluster.token("ready --role viewer");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static BlockingClientCall<StreamCommandsRequest, StreamCommandsResponse> open(Channel channel)
            throws Exception {
        var stream = CommandsGrpc.newBlockingV2Stub(channel)
                .withDeadlineAfter(SecuredCluster.PATIENCE)
                .streamCommands();
        assertThat(stream.read().getResultsList()).isEmpty();
        return stream;
    }

    /** Returns the results in the order of the commands. */
    private static List<StreamedResult> exchange(
            BlockingClientCall<StreamCommandsRequest, StreamCommandsResponse> stream,
            List<StreamedCommand.Builder> commands)
            throws Exception {
        StreamCommandsRequest.Builder message = StreamCommandsRequest.newBuilder();
        commands.forEach(command -> message.addCommands(command.setSequence(message.getCommandsCount())));
        stream.write(message.build());
        List<StreamedResult> results = new ArrayList<>();
        while (results.size() < commands.size()) {
            results.addAll(stream.read().getResultsList());
        }
        results.sort(Comparator.comparingLong(StreamedResult::getSequence));
        return results;
    }

    private static StreamedCommand.Builder submit(String name, String tenant) {
        return StreamedCommand.newBuilder()
                .setSubmitJob(SubmitJobRequest.newBuilder()
                        .setHeader(header(name).setTenant(tenant))
                        .setJob(Api.shellJob(name, 1, "true")));
    }

    private static StreamedCommand.Builder release(String id) {
        return StreamedCommand.newBuilder()
                .setReleaseAllocations(ReleaseAllocationsRequest.newBuilder()
                        .setHeader(header(id))
                        .setName("none"));
    }

    private static RequestHeader.Builder header(String id) {
        return RequestHeader.newBuilder().setRequestId(id);
    }

    @Test
    @Tag("safety")
    void eachCommandKeepsItsIdItsOutcomeAndItsPermissionCheck() throws Exception {
        String token = cluster.token("erin --role user --tenant vision");
        var stream = open(cluster.withToken(cluster.follower(), token));
        List<StreamedResult> results = exchange(
                stream,
                List.of(
                        submit("own", "vision"),
                        submit("foreign", "speech"),
                        release("r"),
                        StreamedCommand.newBuilder()));
        assertThat(results)
                .extracting(result -> result.getError().getCode())
                .containsExactly(
                        ErrorCode.ERROR_CODE_UNSPECIFIED,
                        ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                        ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                        ErrorCode.ERROR_CODE_UNSUPPORTED);
        Job job = results.get(0).getSubmitJob().getJob();
        assertThat(job.getPrincipal()).isEqualTo("erin");
        assertThat(exchange(stream, List.of(submit("own", "vision")))
                        .get(0)
                        .getSubmitJob()
                        .getJob()
                        .getUid())
                .isEqualTo(job.getUid());
        exchange(
                stream,
                List.of(StreamedCommand.newBuilder()
                        .setAcknowledgeOutcomes(
                                AcknowledgeOutcomesRequest.newBuilder().addRequestIds("own"))));
        assertThat(exchange(stream, List.of(submit("own", "vision")))
                        .get(0)
                        .getError()
                        .getCode())
                .isEqualTo(ErrorCode.ERROR_CODE_REQUEST_ACKNOWLEDGED);
        await().atMost(SecuredCluster.PATIENCE)
                .untilAsserted(() -> assertThat(
                                cluster.ssctl(cluster.bootstrapToken, "audit").out())
                        .containsPattern("erin .*SubmitJob .*own")
                        .containsPattern("erin .*ReleaseAllocations"));

        assertThat(cluster.ssctl(cluster.bootstrapToken, "token revoke erin").exitCode())
                .isZero();
        assertThatThrownBy(stream::read).hasMessageContaining("of erin is revoked");
    }

    @Test
    @Tag("replication")
    void theCommandsOfAMessageShareLogEntriesAndAreAnsweredAfterTheClientHasFinished() throws Exception {
        var stream = open(cluster.withToken(cluster.leader(), cluster.bootstrapToken));
        for (int round = 0; round < 3; round++) {
            String prefix = "m" + round + "-";
            List<StreamedResult> results = exchange(
                    stream,
                    IntStream.range(0, CommandStreamLimits.COMMANDS_MAX)
                            .mapToObj(i -> release(prefix + i))
                            .toList());
            assertThat(results).allMatch(StreamedResult::hasReleaseAllocations);
            assertThat(results.stream()
                            .map(result -> result.getReleaseAllocations().getRevision())
                            .distinct())
                    .hasSizeLessThan(100);
        }
        stream.write(
                StreamCommandsRequest.newBuilder().addCommands(release("last")).build());
        stream.halfClose();
        StreamCommandsResponse last = stream.read();
        assertThat(last.getResults(0).hasReleaseAllocations()).isTrue();
        assertThat(last.getHistoryId()).isNotEmpty();
        assertThat(stream.read()).isNull();
    }

    @Test
    @Tag("safety")
    void aMessageBeyondTheLimitsEndsItsStream() {
        Channel channel = cluster.withToken(0, cluster.bootstrapToken);
        assertThatThrownBy(() -> exchange(
                        open(channel), Collections.nCopies(CommandStreamLimits.COMMANDS_MAX + 1, release("many"))))
                .isInstanceOf(StatusException.class)
                .hasMessageContaining("1001 in one message");
        assertThatThrownBy(() ->
                        exchange(open(channel), List.of(release("x".repeat(CommandStreamLimits.MESSAGE_BYTES_MAX)))))
                .hasMessageContaining("send a large request as a unary call");
    }

    @Test
    @Tag("security")
    void streamsOfCommandsAreLimitedApartFromWatches() throws Exception {
        Channel channel = cluster.withToken(0, cluster.token("many --role scheduler"));
        for (int i = 0; i < SecuredCluster.STREAMS; i++) {
            open(channel);
        }
        assertThatThrownBy(() -> open(channel)).hasMessageContaining("auth.streamsPerPrincipal");
        assertThat(SecuredCluster.call(
                                channel,
                                WatchGrpc.getWatchChangesMethod(),
                                WatchRequest.newBuilder().setInitialList(true).build())
                        .isOk())
                .isTrue();
    }

    @Test
    @Tag("replication")
    void concurrentSubmissionsTakeEffectOnceAcrossALeaderChange(@TempDir Path directory) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        AtomicBoolean enough = new AtomicBoolean();
        Map<String, String> uids = new ConcurrentHashMap<>();
        try (SecuredCluster own = new SecuredCluster(directory);
                Api api = new Api(
                        own.layout.endpoints(), own.layout.pki().token(own.bootstrapToken), SecuredCluster.PATIENCE)) {
            List<Future<Integer>> callers = IntStream.range(0, 16)
                    .mapToObj(caller -> threads.submit(submissions(api.client(), "c" + caller, uids, enough)))
                    .toList();
            await().atMost(SecuredCluster.PATIENCE).until(() -> uids.size() > 300);
            own.servers.stop(own.leader());
            int before = uids.size();
            await().atMost(SecuredCluster.PATIENCE).until(() -> uids.size() > before + 300);
            enough.set(true);
            int submitted = 0;
            for (Future<Integer> caller : callers) {
                submitted += caller.get();
            }
            assertThat(uids).hasSize(submitted);
            uids.forEach(
                    (name, uid) -> assertThat(api.job(name).getJob().getUid()).isEqualTo(uid));
        } finally {
            threads.shutdownNow();
        }
    }

    /** A submission that took effect twice would fail with ALREADY_EXISTS. */
    private static Callable<Integer> submissions(
            ClusterClient client, String prefix, Map<String, String> uids, AtomicBoolean enough) {
        return () -> {
            int count = 0;
            for (; !enough.get(); count++) {
                SubmitJobRequest request = SubmitJobRequest.newBuilder()
                        .setJob(Api.shellJob(prefix + "-" + count, 1, "true"))
                        .build();
                uids.put(
                        request.getJob().getName(),
                        client.call(JobsGrpc.getSubmitJobMethod(), request, SecuredCluster.PATIENCE)
                                .getJob()
                                .getUid());
            }
            return count;
        };
    }
}
