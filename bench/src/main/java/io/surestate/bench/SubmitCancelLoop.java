package io.surestate.bench;

import io.grpc.Channel;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListServersRequest;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.TaskGroup;
import io.surestate.client.ClusterClient;
import io.surestate.client.ClusterTime;
import io.surestate.client.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** A worker of a {@link ClosedLoop} that repeatedly submits and cancels a job, one command each. */
final class SubmitCancelLoop implements ClosedLoop.Worker {
    private static final long CALL_SECONDS = 60;
    private static final Duration FIND_LEADER = Duration.ofSeconds(30);
    private static final long OUTCOME_MILLIS = 8_000;
    private static final JobSpec SPEC = JobSpec.newBuilder()
            .setScheduler("nobody")
            .addGroups(TaskGroup.newBuilder()
                    .setName("g")
                    .setCount(1)
                    .setResources(Resources.newBuilder().setCpuMillicores(1000))
                    .addCommand("true"))
            .build();

    private final JobsGrpc.JobsStub jobs;
    private final long clusterAheadMillis;
    private final Supplier<String> names;
    /** Empty = none. */
    private String submitted = "";

    private SubmitCancelLoop(JobsGrpc.JobsStub jobs, long clusterAheadMillis, Supplier<String> names) {
        this.jobs = jobs;
        this.clusterAheadMillis = clusterAheadMillis;
        this.names = names;
    }

    /** @param clusterAheadMillis cluster time less this machine's wall clock */
    static ClosedLoop on(Channel leader, long clusterAheadMillis) {
        String prefix = "bench-" + Long.toHexString(System.nanoTime()) + "-";
        AtomicLong jobs = new AtomicLong();
        return new ClosedLoop(() -> new SubmitCancelLoop(
                JobsGrpc.newStub(leader), clusterAheadMillis, () -> prefix + jobs.incrementAndGet()));
    }

    static ClosedLoop atLeader(ClusterClient client) {
        long clusterMillis = ClusterTime.of(
                client.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance(), FIND_LEADER));
        long ahead = clusterMillis - System.currentTimeMillis();
        return on(leaderChannel(client), ahead);
    }

    static Channel leaderChannel(ClusterClient client) {
        List<Server> servers = client.call(
                        ClusterGrpc.getListServersMethod(), ListServersRequest.getDefaultInstance(), FIND_LEADER)
                .getServersList();
        return servers.stream()
                .filter(server -> server.getRole() == ServerRole.SERVER_ROLE_LEADER)
                .map(server -> client.channel(Endpoint.parse(server.getClientAddress())))
                .findFirst()
                .orElseThrow(() -> new BenchmarkFailed("no leader among " + servers));
    }

    @Override
    public void call(ClosedLoop.Completion completion) {
        if (submitted.isEmpty()) {
            submitted = names.get();
            calls().submitJob(
                            SubmitJobRequest.newBuilder()
                                    .setHeader(header(submitted + "-s"))
                                    .setJob(Job.newBuilder().setName(submitted).setSpec(SPEC))
                                    .build(),
                            completion.observer());
        } else {
            String name = submitted;
            submitted = "";
            calls().cancelJob(
                            CancelJobRequest.newBuilder()
                                    .setHeader(header(name + "-c"))
                                    .setJob(name)
                                    .build(),
                            completion.observer());
        }
    }

    @Override
    public boolean canStop() {
        return submitted.isEmpty();
    }

    private JobsGrpc.JobsStub calls() {
        return jobs.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /** Outcomes are kept for a short time, so that a long run stays below what one principal may have. */
    private RequestHeader header(String requestId) {
        return RequestHeader.newBuilder()
                .setRequestId(requestId)
                .setExpiresMillis(System.currentTimeMillis() + clusterAheadMillis + OUTCOME_MILLIS)
                .build();
    }
}
