package io.surestate.testkit.cluster;

import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.CancelJobResponse;
import io.surestate.api.v1.CheckpointPolicy;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.GetDigestRequest;
import io.surestate.api.v1.GetDigestResponse;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.GetNodeResponse;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.RetryPolicy;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/** The calls that tests make, with the least said. */
public final class Api implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ClusterClient client;
    private final Duration timeout;
    private final String tenant;

    public Api(List<Endpoint> servers) {
        this(servers, Credentials.plaintext());
    }

    public Api(List<Endpoint> servers, Credentials credentials) {
        this(servers, credentials, TIMEOUT);
    }

    public Api(List<Endpoint> servers, Credentials credentials, Duration timeout) {
        this(new ClusterClient(servers, new Random(), credentials), timeout, "");
    }

    private Api(ClusterClient client, Duration timeout, String tenant) {
        this.client = client;
        this.timeout = timeout;
        this.tenant = tenant;
    }

    /** Returns the calls for the jobs of another tenant. Both share one client, which either closes. */
    public Api inTenant(String other) {
        return new Api(client, timeout, other);
    }

    public static Api of(ClusterLayout layout) {
        return new Api(layout.endpoints(), layout.admin());
    }

    public ClusterClient client() {
        return client;
    }

    /** One group of tasks that run a shell command. */
    public static Job shellJob(String name, int count, String command) {
        return Job.newBuilder()
                .setName(name)
                .setSpec(JobSpec.newBuilder()
                        .addGroups(TaskGroup.newBuilder()
                                .setName("worker")
                                .setCount(count)
                                .setResources(Resources.newBuilder()
                                        .setCpuMillicores(100)
                                        .setMemoryBytes(16 << 20))
                                .addAllCommand(List.of("sh", "-c", command)))
                        .setRetry(RetryPolicy.newBuilder().setMaxAttempts(3).setBackoffMillis(200)))
                .build();
    }

    /** As {@link #shellJob}, publishing checkpoints. */
    public static Job checkpointedJob(String name, int count, String command, String env, String value) {
        Job job = shellJob(name, count, command);
        TaskGroup group = job.getSpec().getGroups(0).toBuilder()
                .addEnv(EnvVar.newBuilder().setName(env).setValue(value))
                .build();
        return job.toBuilder()
                .setSpec(job.getSpec().toBuilder()
                        .setGroups(0, group)
                        .setCheckpoint(CheckpointPolicy.newBuilder().setIntervalMillis(500)))
                .build();
    }

    public SubmitJobResponse submit(Job job) {
        return submit(job, UUID.randomUUID().toString());
    }

    public SubmitJobResponse submit(Job job, String requestId) {
        return client.call(
                JobsGrpc.getSubmitJobMethod(),
                SubmitJobRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder()
                                .setRequestId(requestId)
                                .setTenant(tenant))
                        .setJob(job)
                        .build(),
                timeout);
    }

    public GetJobResponse job(String name) {
        return client.call(
                JobsGrpc.getGetJobMethod(),
                GetJobRequest.newBuilder().setTenant(tenant).setJob(name).build(),
                timeout);
    }

    /** Live jobs; few enough for one page. */
    public List<Job> jobs() {
        ListJobsRequest.Builder request = ListJobsRequest.newBuilder();
        request.getFilterBuilder().setTenant(tenant);
        return client.call(JobsGrpc.getListJobsMethod(), request.build(), timeout)
                .getJobsList();
    }

    public CancelJobResponse cancel(String job) {
        return client.call(
                JobsGrpc.getCancelJobMethod(),
                CancelJobRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder()
                                .setRequestId(UUID.randomUUID().toString())
                                .setTenant(tenant))
                        .setJob(job)
                        .build(),
                timeout);
    }

    public List<JobEvent> events(String name) {
        return client.call(
                        JobsGrpc.getListJobEventsMethod(),
                        ListJobEventsRequest.newBuilder()
                                .setTenant(tenant)
                                .setJob(name)
                                .build(),
                        timeout)
                .getEventsList();
    }

    public ListNodesResponse nodes() {
        return client.call(NodesGrpc.getListNodesMethod(), ListNodesRequest.getDefaultInstance(), timeout);
    }

    /** Drains a node with this deadline; 0 = none. */
    public void drain(String node, long deadlineAfterMillis) {
        client.call(
                NodesGrpc.getCordonNodeMethod(),
                CordonNodeRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder()
                                .setRequestId(UUID.randomUUID().toString()))
                        .setName(node)
                        .setReason("kernel upgrade")
                        .setDrain(true)
                        .setDeadlineAfterMillis(deadlineAfterMillis)
                        .build(),
                timeout);
    }

    /** The drain is over. */
    public void undrain(String node) {
        client.call(
                NodesGrpc.getUncordonNodeMethod(),
                UncordonNodeRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder()
                                .setRequestId(UUID.randomUUID().toString()))
                        .setName(node)
                        .setDrain(true)
                        .build(),
                timeout);
    }

    /** A node with what a drain waits for. */
    public GetNodeResponse node(String name) {
        return client.call(
                NodesGrpc.getGetNodeMethod(),
                GetNodeRequest.newBuilder().setName(name).build(),
                timeout);
    }

    /** How many nodes are READY. */
    public long readyNodes() {
        return nodes().getNodesList().stream()
                .filter(node -> node.getStatus().getState() == NodeState.NODE_STATE_READY)
                .count();
    }

    public GetStatusResponse status() {
        return client.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance(), timeout);
    }

    /** The digest of the server that this client talks to; 0 = at its newest revision. */
    public GetDigestResponse digest(long revision) {
        return client.call(
                ClusterGrpc.getGetDigestMethod(),
                GetDigestRequest.newBuilder().setRevision(revision).build(),
                timeout);
    }

    @Override
    public void close() {
        client.close();
    }
}
