package io.surestate.cli.slurm.batch;

import io.surestate.api.AgentFeatures;
import io.surestate.api.ConfigResources;
import io.surestate.api.JobNumbers;
import io.surestate.api.NodeAccounts;
import io.surestate.api.Roles;
import io.surestate.api.Text;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExplainJobRequest;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListJobEventsRequest;
import io.surestate.api.v1.ListJobEventsResponse;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.WaitReason;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.cli.Caller;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.Values;
import io.surestate.cli.node.NodeLists;
import io.surestate.client.SurestateException;
import io.surestate.statemachine.decision.FeatureLevels;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Looks up jobs and nodes by Slurm's ids, names and users. Not thread-safe. */
public final class ClusterQueries implements SbatchJob.ClusterFacts {
    private static final int SEARCHED_JOBS_MAX = 20_000;
    private static final int ACCOUNTS_BYTES_MAX = 1 << 20;

    private final Session session;
    private final Caller caller;
    /** By job uid; filled when an id is not found in the caller's own tenant. */
    private final Map<String, String> tenants = new HashMap<>();

    private final String localUser;
    /** In a node's hook, the accounts of that node. */
    private final Optional<NodeAccounts> accounts;

    private final Map<String, NodeSpec> hardware = new HashMap<>();
    private List<NodeLists.Entry> nodeList = List.of();
    private Identity identity = Identity.getDefaultInstance();
    /** By job uid, from the jobs that were read so far. */
    private final Map<String, WaitReason> waitReasons = new HashMap<>();

    private @Nullable Map<String, JobClass> classes;
    private @Nullable ClusterMeta meta;
    private boolean listsWaitReasons;

    public ClusterQueries(Session session, CliContext context) {
        this.session = session;
        this.caller = context.caller();
        this.localUser = localUser(context.environment(), caller);
        this.accounts = Optional.ofNullable(context.environment().get(NodeAccounts.VARIABLE))
                .map(file -> readAccounts(context.caller(), file));
    }

    public Caller caller() {
        return caller;
    }

    /** The caller's account. Under cron, for one, no variable names it. */
    public static String localUser(Map<String, String> environment, Caller caller) {
        return environment.getOrDefault("USER", caller.account().name());
    }

    private static NodeAccounts readAccounts(Caller caller, String file) {
        try {
            return NodeAccounts.parse(Text.decode(caller.read(Path.of(file), ACCOUNTS_BYTES_MAX)));
        } catch (IOException | IllegalArgumentException unreadable) {
            throw Values.bad(NodeAccounts.VARIABLE, file, "the file that the node's agent has written");
        }
    }

    /** Makes its lists ask why jobs wait. Only the leader can answer those. */
    public ClusterQueries withWaitReasons() {
        listsWaitReasons = true;
        return this;
    }

    /** What a job waited for when it was last read; empty if the server did not say. */
    public Optional<WaitReason> waitReason(Job job) {
        return Optional.ofNullable(waitReasons.get(job.getUid()));
    }

    public static String nameOf(Job job) {
        return SbatchJob.annotation(job, SbatchJob.JOB_NAME)
                .orElse(job.hasElement() ? job.getElement().getArrayName() : job.getName());
    }

    /** The job's user as Slurm's commands show it: in a hook its account on that node, and otherwise its owner. */
    public String userOf(Job job) {
        return accounts.flatMap(node -> node.of(job).stream().findFirst()).orElseGet(() -> ownerOf(job));
    }

    /** The principal or, without authentication, the account that called sbatch. */
    private static String ownerOf(Job job) {
        return isAnonymous(job)
                ? SbatchJob.annotation(job, SbatchJob.USER).orElse(Roles.ANONYMOUS)
                : job.getPrincipal();
    }

    private static boolean isAnonymous(Job job) {
        return job.getPrincipal().isEmpty() || job.getPrincipal().equals(Roles.ANONYMOUS);
    }

    public boolean isMine(Job job) {
        if (isAnonymous(job)) {
            return ownerOf(job).equals(localUser);
        }
        return job.getPrincipal().equals(identity().getPrincipal());
    }

    @Override
    public Identity identity() {
        if (identity.getPrincipal().isEmpty()) {
            identity = session.call(AccessGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
                    .getIdentity();
        }
        return identity;
    }

    /** Outside of hooks, the name of the local account stands for the caller, whose principal may differ. */
    public boolean belongsTo(Job job, String user) {
        if (accounts.isPresent()) {
            return accounts.get().of(job).contains(user);
        }
        return user.equals(localUser) ? isMine(job) : ownerOf(job).equals(user);
    }

    /** Finds a job by number, name or uid. As in lists, a number may mean a job of any tenant that the caller reads. */
    public Optional<GetJobResponse> find(String id) {
        String uid = JobNumbers.toUid(id);
        return find(session.tenant(), uid).or(() -> tenantOf(uid).flatMap(tenant -> find(tenant, uid)));
    }

    private Optional<String> tenantOf(String uid) {
        if (!session.tenant().isEmpty()) {
            return Optional.empty();
        }
        if (tenants.isEmpty()) {
            jobs("", true).limit(SEARCHED_JOBS_MAX).forEach(job -> tenants.put(job.getUid(), job.getTenant()));
        }
        return Optional.ofNullable(tenants.get(uid.replaceFirst("_[0-9]+$", "")));
    }

    public Optional<GetJobResponse> find(String tenant, String uid) {
        try {
            GetJobResponse reply = session.call(
                    JobsGrpc.getGetJobMethod(),
                    GetJobRequest.newBuilder().setTenant(tenant).setJob(uid).build());
            if (reply.hasWaitReason()) {
                waitReasons.put(reply.getJob().getUid(), reply.getWaitReason());
            }
            return Optional.of(reply);
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_NOT_FOUND) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    /** Live jobs, then finished ones, newest first. Pages are fetched as the stream is consumed. */
    public Stream<Job> jobs(String namePrefix, boolean finishedToo) {
        ListJobsRequest.Builder request = ListJobsRequest.newBuilder()
                .setFilter(JobFilter.newBuilder().setTenant(session.tenant()).setNamePrefix(namePrefix))
                .setIncludeFinished(finishedToo)
                .setIncludeWaitReasons(listsWaitReasons);
        return StreamSupport.stream(
                        session.pages(
                                        JobsGrpc.getListJobsMethod(),
                                        page -> request.setPage(page).build(),
                                        ListJobsResponse::getPage)
                                .spliterator(),
                        false)
                .flatMap(this::jobsOf);
    }

    private Stream<Job> jobsOf(ListJobsResponse page) {
        for (int i = 0; i < page.getWaitReasonsCount(); i++) {
            waitReasons.put(page.getJobs(i).getUid(), page.getWaitReasons(i));
        }
        return page.getJobsList().stream();
    }

    /** The constraint that keeps a pending job from starting; empty if the leader cannot say now. */
    public String bindingConstraint(Job job) {
        try {
            return session.call(
                            SchedulingGrpc.getExplainJobMethod(),
                            ExplainJobRequest.newBuilder()
                                    .setTenant(job.getTenant())
                                    .setJob(job.getUid())
                                    .build())
                    .getExplanation()
                    .getBindingConstraint();
        } catch (SurestateException unknown) {
            return "";
        }
    }

    public List<JobEvent> events(Job job) {
        List<JobEvent> events = new ArrayList<>();
        ListJobEventsRequest.Builder request =
                ListJobEventsRequest.newBuilder().setTenant(job.getTenant()).setJob(job.getUid());
        session.pages(
                        JobsGrpc.getListJobEventsMethod(),
                        page -> request.setPage(page).build(),
                        ListJobEventsResponse::getPage)
                .forEach(page -> events.addAll(page.getEventsList()));
        return events;
    }

    /** Those of all attempts, each once. */
    public List<Allocation> allocations(Job job) {
        Map<String, Allocation> byId = new LinkedHashMap<>();
        ListHistoryRequest.Builder request = ListHistoryRequest.newBuilder().setJobUid(job.getUid());
        session.pages(
                        LedgerGrpc.getListHistoryMethod(),
                        page -> request.setPage(page).build(),
                        ListHistoryResponse::getPage)
                .forEach(page -> page.getChangesList().forEach(change -> byId.put(change.getId(), change)));
        return List.copyOf(byId.values());
    }

    @Override
    public Map<String, NodeUsage> nodes() {
        return nodeList().stream()
                .collect(Collectors.toMap(entry -> entry.node().getName(), NodeLists.Entry::usage));
    }

    @Override
    public Map<String, NodeSpec> hardware() {
        if (hardware.isEmpty()) {
            nodeList()
                    .forEach(entry ->
                            hardware.put(entry.node().getName(), entry.node().getSpec()));
        }
        return Collections.unmodifiableMap(hardware);
    }

    private List<NodeLists.Entry> nodeList() {
        if (nodeList.isEmpty()) {
            nodeList = NodeLists.all(session);
        }
        return nodeList;
    }

    @Override
    public int featureLevel() {
        return meta().getFeatureLevel();
    }

    @Override
    public SlurmMode mode() {
        return SlurmMode.of(meta());
    }

    /** Whether the cluster or a node has this consumable resource. */
    public boolean hasConsumable(String name) {
        return Stream.concat(
                        meta().getCountablesList().stream(),
                        hardware().values().stream().flatMap(node -> node.getCountablesList().stream()))
                .anyMatch(consumable -> consumable.getName().equals(name));
    }

    private ClusterMeta meta() {
        if (meta == null) {
            meta = session.status().getMeta();
        }
        return meta;
    }

    /** A server of 0.2.0 would ignore a new time limit or priority, and report success. */
    public void requireJobChanges() {
        requireLevel(FeatureLevels.JOB_CHANGES, "to change a time limit or priority");
    }

    /** A server of 0.4.0 would ignore what level 10 has added to a request, and report success. */
    public void requireLevel(int needed, String purpose) {
        if (featureLevel() < needed) {
            throw CliException.refused("feature level: " + featureLevel() + " (expected: " + needed + " " + purpose
                    + "; see ssctl cluster level)");
        }
    }

    @Override
    public Set<String> pools() {
        if (featureLevel() < FeatureLevels.NODE_POOLS) {
            return Set.of();
        }
        return session
                .call(
                        ConfigurationGrpc.getListResourcesMethod(),
                        ListResourcesRequest.newBuilder().addKinds("pool").build())
                .getResourcesList()
                .stream()
                .map(ConfigResources::name)
                .collect(Collectors.toSet());
    }

    @Override
    public Map<String, JobClass> classes() {
        if (classes == null) {
            classes = JobClassList.of(session);
        }
        return classes;
    }

    @Override
    public List<String> jobsNamed(String name) {
        return jobs("", false)
                .filter(job -> !job.hasElement() && nameOf(job).equals(name) && isMine(job))
                .map(Job::getUid)
                .toList();
    }

    /** Whether all nodes can start a step in a container. */
    public boolean runsContainerSteps() {
        return nodeList().stream().allMatch(entry -> AgentFeatures.runsContainerSteps(entry.node()));
    }
}
