package io.surestate.server.api;

import io.grpc.MethodDescriptor;
import io.surestate.api.Roles;
import io.surestate.api.v1.Role;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The access policy: each RPC and HTTP route needs one permission, and each permission names the roles that have it. */
public enum Permission {
    STATUS(
            "admin operator scheduler user member portal viewer server",
            "Cluster/GetStatus Cluster/ListServers Cluster/GetDigest"),
    HEALTH(
            "admin operator scheduler user member portal viewer router agent server metrics",
            "Health/Check Health/Watch /healthz /readyz /"),
    METRICS("admin operator viewer metrics", "/metrics /metrics/nodes /metrics/agents"),
    IDENTITY("admin operator scheduler user member portal viewer router agent server metrics", "Access/WhoAmI"),
    READ("admin operator scheduler user member portal viewer", """
            Jobs/GetJob Jobs/ListJobs Jobs/ListJobEvents Accounting/ListLiveUsage Accounting/ListUsage
            Accounting/ListUsageSums Accounting/GetLosses Accounting/GetHistoryReach
            Nodes/GetNode Nodes/GetNodeTotals Nodes/ListNodes Nodes/ListTelemetry Nodes/ListRefusedAgents
            Ledger/ListAllocations Ledger/ListHolds Ledger/ListHistory
            Scheduling/ListTenants Scheduling/ListReservations Scheduling/GetQueue Scheduling/ExplainJob Sizes/GetJobSizes
            Scheduling/GetTopology Forecasts/GetForecast Regions/ListRegions
            Configuration/GetResource Configuration/ListResources Configuration/DiffResources Secrets/ListSecrets
            Watch/WatchChanges ServerReflection/ServerReflectionInfo"""),
    ENDPOINTS("admin operator scheduler user member portal viewer router", "Endpoints/ListEndpoints"),
    /** Each command of a stream needs its own permission too. */
    OWN_REQUESTS(
            "admin operator scheduler user member portal",
            "Requests/GetOutcome Requests/AcknowledgeOutcomes Commands/StreamCommands"),
    JOBS(
            "admin user member portal",
            "Jobs/SubmitJob Jobs/ParseJob Jobs/ResizeJob Jobs/UpdateJob Jobs/UpdateJobs Jobs/SignalJob Jobs/ReadOutput Jobs/FetchFiles Staging/PutUploadPart"),
    SECRETS("admin user member portal", "Secrets/SetSecret Secrets/DeleteSecret"),
    CANCEL("admin operator user member portal", "Jobs/CancelJob Jobs/CancelJobs"),
    REQUEUE("admin user member portal", "Jobs/RequeueJob"),
    EXEC("admin user member portal", "Jobs/Exec"),
    PLANS(
            "admin scheduler",
            "Ledger/CommitPlan Ledger/HoldPlan Ledger/ConfirmHold Ledger/RenewHold Ledger/ReleaseHold Ledger/ReleaseAllocations Jobs/SetPendingReason Schedulers/ClaimTurns"),
    /** These change no state and are frequent, so they are not audited. */
    SCHEDULERS("admin scheduler", "Schedulers/RenewLease Schedulers/PlaceGang Schedulers/WatchTelemetry"),
    OPERATE("admin operator", """
            Nodes/FenceNode Nodes/CordonNode Nodes/UncordonNode Nodes/PlanNode Nodes/RemoveNode Nodes/LabelNode
            Nodes/CordonNodes Nodes/UncordonNodes
            Cluster/AddServer Cluster/RemoveServer Cluster/Freeze Cluster/Unfreeze Cluster/SetAccelerator
            Cluster/SetCountable Cluster/SetRules Cluster/RaiseFeatureLevel Cluster/SetHistoryLimits
            Secrets/ReencryptSecrets Regions/FenceRegion
            Scheduling/CreateTenant Scheduling/UpdateTenant Scheduling/DeleteTenant
            Scheduling/CreateReservation Scheduling/DeleteReservation Scheduling/SetQueueSettings"""),
    /** Each kind needs a further permission: a service that of jobs, and any other {@link #OPERATE}. */
    RESOURCES("admin operator user member", "Configuration/ApplyResources Configuration/DeleteResources"),
    DIAGNOSTICS("admin operator server", "Diagnostics/GetDiagnostics Accounting/ListFailingNodes"),
    TOKENS("admin", "Access/CreateToken Access/ListTokens Access/RevokeToken"),
    AUDIT("admin server", "Access/ListAuditRecords"),
    BACKUP("admin server", "Backups/CreateBackup"),
    AGENT(
            "agent",
            "Agents/Connect Agents/SendOutput Agents/AttachExec Staging/GetUploadPart Staging/ListInputSources Staging/FetchInput Staging/ReportDeletion"),
    DISCOVERY("agent login", "Discovery/GetMembers"),
    PEER(
            "server",
            "Discovery/SampleAgentTls Peers/CheckLeader Peers/GetTerm Peers/GetReadIndex Peers/Welcome Peers/ReportDivergence Staging/WriteUploadReplica Staging/ReadUploadReplica Staging/SyncUploads"),
    /** No role has it; {@link Authorizer} gives it to peer regions. */
    REGION("", "Regions/EstimateJob Regions/SyncJobs"),
    /** Of whatever is not listed above. */
    NONE("", "");

    private static final Map<String, Permission> BY_ACTION = Arrays.stream(values())
            .flatMap(permission -> permission.actions.stream().map(action -> Map.entry(action, permission)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    @SuppressWarnings("ImmutableEnumChecker") // Unmodifiable.
    private final List<Role> roles;

    @SuppressWarnings("ImmutableEnumChecker") // Unmodifiable.
    private final List<String> actions;

    Permission(String roles, String actions) {
        this.roles = words(roles).map(role -> Roles.named(role).orElseThrow()).toList();
        this.actions = words(actions).toList();
    }

    private static Stream<String> words(String text) {
        return Arrays.stream(text.split("\\s+")).filter(word -> !word.isEmpty());
    }

    public static Permission of(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        return BY_ACTION.getOrDefault(name.substring(name.lastIndexOf('.') + 1), NONE);
    }

    public static Permission ofRoute(String path) {
        return BY_ACTION.getOrDefault(path, NONE);
    }

    /** Returns its gRPC methods, without its HTTP paths. */
    Stream<String> methods() {
        return actions.stream().filter(action -> !action.startsWith("/"));
    }

    public List<Role> roles() {
        return roles;
    }

    /** Whether it serves to diagnose a cluster without a quorum, which cannot confirm that a token is still valid. */
    public boolean isDiagnostic() {
        return this == STATUS || this == HEALTH || this == METRICS || this == DIAGNOSTICS;
    }
}
