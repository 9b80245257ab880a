package io.surestate.server.metrics;

import java.util.List;

/** Every metric of {@code /metrics}. The reference is generated from this list. No label names a job or a user. */
public enum Metric {
    BUILD(Type.GAUGE, "build_info", "Always 1; the labels name this server and its version", "server", "version"),
    FEATURE_LEVEL(Type.GAUGE, "feature_level", "Feature level of the cluster"),
    FEATURE_LEVEL_SUPPORTED(Type.GAUGE, "feature_level_supported", "Highest feature level that this server supports"),
    LEADER(Type.GAUGE, "leader", "1 while this server leads"),
    TERM(Type.GAUGE, "term", "Term as this server knows it"),
    LEADER_CHANGES(
            Type.COUNTER,
            "leader_changes_total",
            "Elections that this server has seen succeed, without the first leader after its start"),
    SERVERS(Type.GAUGE, "servers", "Voting servers"),
    REPLICA_MISMATCH(
            Type.GAUGE,
            "replica_mismatch",
            "1 if the state of that other server differed from this one's when they were last compared",
            "server"),
    REPLICA_VERIFIED(
            Type.GAUGE,
            "replica_verified_timestamp_seconds",
            "Time at which a majority last had the same state as this server; 0 = not since its start"),
    BUDGET_LIMIT(Type.GAUGE, "budget_limit_watts", "Limit in effect of a power budget", "budget"),
    BUDGET_CHARGED(
            Type.GAUGE,
            "budget_charged_watts",
            "Reserved power, base loads and caps that a power budget is charged",
            "budget"),
    WEBHOOK_CALLS(
            Type.COUNTER,
            "webhook_calls_total",
            "Webhooks and mails of jobs that were delivered, failed for good, or were dropped",
            "result"),
    SUBMIT_HOOK_CALLS(
            Type.COUNTER,
            "submit_hook_calls_total",
            "Submissions that the submit hook allowed, amended or refused, for which it failed, or for which it was busy",
            "result"),
    REVISION(Type.GAUGE, "revision", "Newest applied log index"),
    APPLY_BACKLOG(Type.GAUGE, "apply_backlog", "Committed entries not applied yet"),
    COMMANDS_PENDING(Type.GAUGE, "commands_pending", "Commands accepted and not answered"),
    ENTRY_COMMANDS(Type.SUMMARY, "entry_commands", "Commands that shared one log entry"),
    COMMIT_DURATION(
            Type.HISTOGRAM,
            "commit_duration_seconds",
            "Time from proposing a log entry to having applied it, on the leader"),
    FSYNC_DURATION(Type.HISTOGRAM, "log_fsync_duration_seconds", "Time to force the Raft log to disk"),
    REQUESTS(
            Type.COUNTER,
            "requests_total",
            "Finished calls over gRPC and HTTP by gRPC status; one that is forwarded counts on both servers",
            "method",
            "code"),
    REQUEST_DURATION(
            Type.HISTOGRAM, "request_duration_seconds", "Time to answer a call that is not a stream", "method"),
    CONTROLLER_TIME(
            Type.COUNTER,
            "controller_seconds_total",
            "Time that each controller has spent on the leader loop",
            "controller"),
    PLANNER_TIME(
            Type.COUNTER,
            "planner_seconds_total",
            "Time that each controller has spent in its planner, off the leader loop",
            "planner"),
    PLANNER_FAILURES(Type.COUNTER, "planner_failures_total", "Runs of a planner that threw an exception", "planner"),
    JOBS_PENDING(Type.GAUGE, "jobs_pending", "Jobs that wait to be placed"),
    JOBS_RUNNING(Type.GAUGE, "jobs_running", "Running jobs"),
    JOBS_STOPPING(Type.GAUGE, "jobs_stopping", "Jobs that are being stopped"),
    SCHEDULER_PASS_DURATION(
            Type.HISTOGRAM, "scheduler_pass_duration_seconds", "Time of a pass of the built-in scheduler"),
    SCHEDULER_RUNNING_PASS(
            Type.GAUGE, "scheduler_running_pass_seconds", "Time since the present pass began; 0 = none runs"),
    SCHEDULER_JOBS_EXAMINED(Type.COUNTER, "scheduler_jobs_examined_total", "Jobs that passes have examined"),
    SCHEDULER_SEARCHES(Type.COUNTER, "scheduler_searches_total", "Searches for nodes that passes have made"),
    SCHEDULER_PASSES_CUT_SHORT(
            Type.COUNTER,
            "scheduler_passes_cut_short_total",
            "Passes that a deadline or a budget of searches ended early"),
    SCHEDULER_JOBS_SET_ASIDE(
            Type.GAUGE,
            "scheduler_jobs_set_aside",
            "Jobs that the scheduler leaves out because a pass failed on them or their key is missing"),
    SCHEDULER_STARTS(
            Type.COUNTER,
            "scheduler_starts_total",
            "Attempts of jobs that got their resources, from any scheduler, while this server led"),
    SCHEDULER_PREEMPTIONS(
            Type.COUNTER,
            "scheduler_preemptions_total",
            "Preemptions that stopped a job or took tasks from it while this server led"),
    SCHEDULER_WAIT(
            Type.HISTOGRAM,
            "scheduler_wait_seconds",
            "Time from when a job waited only for resources until it got them. An element of an array counts from when it became a job"),
    TASKS(Type.GAUGE, "tasks", "Tasks of live jobs"),
    NODES(Type.GAUGE, "nodes", "Registered nodes"),
    ALLOCATIONS(Type.GAUGE, "allocations", "Live allocations"),
    REQUEST_OUTCOMES(Type.GAUGE, "request_outcomes", "Request outcomes kept"),
    STATE_BYTES(Type.GAUGE, "state_bytes", "Estimated heap of the live state; jobs are refused at half of the heap"),
    STATE_LIMIT(Type.GAUGE, "state_limit_bytes", "Size of the live state at which jobs are refused"),
    DISK_FREE(Type.GAUGE, "disk_free_bytes", "Space left on the file system of the data directory"),
    DISK_SIZE(Type.GAUGE, "disk_size_bytes", "Size of that file system"),
    SNAPSHOT_TIME(
            Type.GAUGE, "snapshot_timestamp_seconds", "Time of this server's newest snapshot; absent before the first"),
    SNAPSHOT_REVISION(Type.GAUGE, "snapshot_revision", "Log index of that snapshot"),
    BACKUP_TIME(
            Type.GAUGE,
            "backup_timestamp_seconds",
            "Time of this server's newest scheduled backup; 0 = none. Needs backup.dir"),
    BACKUP_INTERVAL(
            Type.GAUGE, "backup_interval_seconds", "Interval of this server's scheduled backups. Needs backup.dir"),
    INSECURE(
            Type.GAUGE,
            "insecure",
            "1 if this server listens beyond loopback without tls and auth: anybody can run commands on every node"),
    CERTIFICATE_EXPIRY(
            Type.GAUGE,
            "tls_certificate_expiry_timestamp_seconds",
            "Time at which the server certificate in use or one of its intermediates expires"),
    CA_EXPIRY(Type.GAUGE, "tls_ca_expiry_timestamp_seconds", "Time at which the first trusted authority expires"),
    CREDENTIAL_EXPIRY(
            Type.GAUGE,
            "credential_expiry_timestamp_seconds",
            "Time at which a token, the certificate of a client or login host, or the authority of a peer region or another service expires; at most 100 of a kind",
            "kind",
            "name"),
    COLLATERAL_EXPIRY(
            Type.GAUGE,
            "collateral_expiry_timestamp_seconds",
            "Time at which the first part of the collateral of a policy (kind attestation) or of a node (kind evidence) expires; at most 100 nodes",
            "kind",
            "name"),
    AUTHORITIES(Type.GAUGE, "tls_authorities", "Trusted certificate authorities"),
    TLS_RELOAD_FAILED(
            Type.GAUGE,
            "tls_reload_failed",
            "1 while the certificate files are unusable, or peers would refuse them, and the previous ones stay in use"),
    LOGIN_TLS_RELOAD_FAILED(
            Type.GAUGE,
            "login_tls_reload_failed",
            "1 while a login host that calls this server refuses its certificate files and uses the previous ones",
            "name"),
    SERVERS_REACHABLE(
            Type.GAUGE, "cluster_servers_reachable", "Voting servers that the leader reaches, itself included"),
    CLUSTER_NODES(
            Type.GAUGE,
            "cluster_nodes",
            "Nodes that are ready, cordoned, draining, unhealthy (cordoned by a hook), suspected, lost, fenced, planned or in the repair of a maintenance",
            "state"),
    CLUSTER_CONDITIONS(
            Type.GAUGE, "cluster_node_conditions", "Nodes that are not lost and have the condition", "condition"),
    CLUSTER_DEVICES(
            Type.GAUGE,
            "cluster_devices",
            "Devices that are free, allocated at least in part, quarantined, or unavailable because their node takes no tasks",
            "kind",
            "model",
            "state"),
    CLUSTER_CAPACITY(
            Type.GAUGE,
            "cluster_capacity",
            "Cores, bytes of memory, and devices by kind and by class, of the nodes whose agents answer",
            "resource"),
    CLUSTER_ALLOCATED(
            Type.GAUGE, "cluster_allocated", "What allocations hold of these resources, on any node", "resource"),
    CLUSTER_CAPACITY_ALLOCATED(
            Type.GAUGE,
            "cluster_capacity_allocated",
            "The part of the capacity that allocations hold, without what they hold on silent nodes",
            "resource"),
    DOMAIN_DEVICES(
            Type.GAUGE,
            "cluster_domain_devices",
            "Devices of a topology domain that are used, reserved, out_of_service or free. Levels overlap, so sum only within one",
            "level",
            "domain",
            "state"),
    DOMAIN_LARGEST_GANG(
            Type.GAUGE,
            "cluster_domain_largest_gang_nodes",
            "Nodes of the largest gang that would start in a topology domain now",
            "level",
            "domain"),
    DOMAIN_NAME(Type.GAUGE, "cluster_domain_name", "Always 1; gives a domain's short name", "level", "domain", "name"),
    DOMAIN_DUE(Type.GAUGE, "cluster_domain_due_nodes", "Nodes of a domain that are due for service", "level", "domain"),
    DOMAIN_LOST_NODE(
            Type.GAUGE,
            "cluster_domain_lost_node",
            "1 for each lost node of a domain that has lost at least two, and half of its unfenced nodes",
            "domain",
            "name",
            "node"),
    DOMAIN_LOST_JOB(
            Type.GAUGE,
            "cluster_domain_lost_job",
            "1 for up to 20 jobs that those nodes held, in up to 20 domains",
            "name",
            "tenant",
            "job_name"),
    TENANT_ALLOCATED(
            Type.GAUGE,
            "cluster_tenant_allocated",
            "What the allocations of a tenant hold, without its descendants",
            "tenant",
            "resource"),
    TENANT_QUOTA(
            Type.GAUGE, "cluster_tenant_quota", "A tenant's guaranteed or max quota", "tenant", "resource", "quota"),
    TENANT_PENDING(
            Type.GAUGE,
            "cluster_tenant_jobs_pending",
            "Pending jobs of a tenant, with those that are held and each element of an array",
            "tenant"),
    SERVICE_REPLICAS_DESIRED(
            Type.GAUGE, "cluster_service_replicas_desired", "Replicas that a service should have", "tenant", "service"),
    SERVICE_REPLICAS_READY(
            Type.GAUGE,
            "cluster_service_replicas_ready",
            "Replicas of a service that take requests",
            "tenant",
            "service"),
    SERVICE_ROLLOUT_FAILED(
            Type.GAUGE,
            "cluster_service_rollout_failed",
            "1 while the rollout of a service's version has failed",
            "tenant",
            "service"),
    MAINTENANCE_BATCHES(
            Type.GAUGE,
            "cluster_maintenance_batches",
            "Batches of an unfinished rolling maintenance that are pending, emptying, repairing, checking, done or failed",
            "maintenance",
            "phase"),
    JOB_STALLED(
            Type.GAUGE,
            "cluster_job_stalled",
            "1 for each of at most 100 jobs that were stalled within the last 15 minutes; rank and node are those of the first suspect, if any",
            "tenant",
            "job_name",
            "rank",
            "node"),
    TENANT_OLDEST_WAIT(
            Type.GAUGE,
            "cluster_tenant_oldest_wait_seconds",
            "Time since the submission of a tenant's oldest job that waits for resources",
            "tenant");

    private static final String PREFIX = "surestate_";

    /** As Prometheus names them. */
    public enum Type {
        GAUGE,
        COUNTER,
        SUMMARY,
        HISTOGRAM
    }

    private final Type type;
    private final String metricName;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // Unmodifiable.
    private final List<String> labels;

    Metric(Type type, String name, String description, String... labels) {
        this.type = type;
        this.metricName = PREFIX + name;
        this.description = description;
        this.labels = List.of(labels);
    }

    public Type type() {
        return type;
    }

    public String metricName() {
        return metricName;
    }

    public String description() {
        return description;
    }

    public List<String> labels() {
        return labels;
    }

    /** Whether it describes the whole cluster. Only the leader exports those, so that they can be summed. */
    public boolean isOfCluster() {
        return metricName.startsWith(PREFIX + "cluster_");
    }
}
