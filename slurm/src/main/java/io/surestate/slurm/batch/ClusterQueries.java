package io.surestate.slurm.batch;

import io.surestate.api.BriefJobs;
import io.surestate.api.ConfigResources;
import io.surestate.api.JobFilters;
import io.surestate.api.NodeAccounts;
import io.surestate.api.Purges;
import io.surestate.api.Roles;
import io.surestate.api.field.DomainWaits;
import io.surestate.api.node.ContainerSteps;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.WhoAmIRequest;
import io.surestate.client.ClusterTime;
import io.surestate.command.Caller;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.command.job.JobLookup;
import io.surestate.manifest.Text;
import io.surestate.slurm.ClusterName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers what Slurm's commands ask about one cluster: its nodes, its classes, and the names and users of its jobs. Not thread-safe. */
public final class ClusterQueries implements SbatchJob.ClusterFacts {

    public static final String INVALID_ID = "Invalid job id specified";

    private static final int ACCOUNTS_BYTES_MAX = 1 << 20;

    private final Session session;
    private final Caller caller;
    private final Map<String, String> environment;
    private final JobLookup jobs;
    private final LongSupplier wallMillis;

    private final String localUser;
    /** In a node's hook, this holds the accounts of that node. */
    private final Optional<NodeAccounts> accounts;

    private final Map<String, NodeSpec> hardware = new HashMap<>();
    private List<NodeLists.Entry> nodeList = List.of();

    private Identity identity = Identity.getDefaultInstance();

    private @Nullable Map<String, JobClass> classes;
    private @Nullable ClusterMeta meta;
    private long clockOffsetMillis;

    public ClusterQueries(Session session, CliContext context) {
        this.session = session;
        this.caller = context.caller();
        this.environment = context.environment();
        this.wallMillis = context.time()::millis;
        this.jobs = new JobLookup(session);
        jobs.includeVariables(JobFilters.LISTED_VARIABLES);
        this.localUser = caller.account().userName(context.environment());
        this.accounts = Optional.ofNullable(context.environment().get(NodeAccounts.VARIABLE))
                .map(file -> readAccounts(context.caller(), file));
    }

    public Caller caller() {
        return caller;
    }

    public JobLookup jobs() {
        return jobs;
    }

    /** Makes its lists ask why jobs wait. */
    public ClusterQueries withWaitReasons() {
        jobs.includeWaitReasons();
        return this;
    }

    /** Makes its lists ask for {@linkplain BriefJobs brief jobs}, unless the accounts of a node's hook need more. */
    public void listBriefJobs() {
        if (accounts.isEmpty()) {
            jobs.listBriefJobs();
        }
    }

    private static NodeAccounts readAccounts(Caller caller, String file) {
        try {
            return NodeAccounts.parse(Text.decode(caller.read(Path.of(file), ACCOUNTS_BYTES_MAX)));
        } catch (IOException | IllegalArgumentException unreadable) {
            throw Values.bad(NodeAccounts.VARIABLE, file, "the file that the node's agent has written");
        }
    }

    public static String nameOf(Job job) {
        return JobFilters.slurmName(job);
    }

    /** Returns the job's user as Slurm's commands show it: in a hook its account on that node, and otherwise its owner. */
    public String userOf(Job job) {
        return accounts.flatMap(node -> node.of(job).stream().findFirst()).orElseGet(() -> JobFilters.owner(job));
    }

    /** Returns the owners among whose jobs are all that {@link #isMine} accepts. */
    public List<String> myOwners() {
        String principal = identity().getPrincipal();
        return principal.equals(Roles.ANONYMOUS) ? List.of(localUser) : List.of(localUser, principal);
    }

    /** Returns the owners among whose jobs are all that {@link #belongsTo} accepts. It is empty if they may be any. */
    public Optional<List<String>> ownersFor(String user) {
        if (accounts.isPresent()) {
            return Optional.empty();
        }
        return Optional.of(user.equals(localUser) ? myOwners() : List.of(user));
    }

    public boolean isMine(Job job) {
        if (JobFilters.isAnonymous(job)) {
            return JobFilters.owner(job).equals(localUser);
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
        return user.equals(localUser) ? isMine(job) : JobFilters.owner(job).equals(user);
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
    public String clusterName() {
        return ClusterName.of(this::meta, environment);
    }

    /** Returns whether the cluster or a node has this consumable resource. */
    public boolean hasConsumable(String name) {
        return Stream.concat(
                        meta().getCountablesList().stream(),
                        hardware().values().stream().flatMap(node -> node.getCountablesList().stream()))
                .anyMatch(consumable -> consumable.getName().equals(name));
    }

    /** Returns for how long a job waits for its {@code --switches}, or 0 if it has none. */
    public long switchWaitMillis(JobSpec spec) {
        return spec.getMaxDomains() == 0 ? 0 : DomainWaits.millis(spec, classes(), meta().getQueueSettings());
    }

    private ClusterMeta meta() {
        if (meta == null) {
            GetStatusResponse status = session.status();
            meta = status.getMeta();
            clockOffsetMillis = wallMillis.getAsLong() - ClusterTime.of(status);
        }
        return meta;
    }

    /** Converts a recent time on this machine's clock to cluster time. */
    public long clusterMillisAt(long localMillis) {
        meta();
        return localMillis - clockOffsetMillis;
    }

    @Override
    public Set<String> pools() {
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

    /** Returns the uids of the submitter's live jobs with this Slurm name. */
    public List<String> jobsNamed(String name) {
        return jobs.list(JobFilter.newBuilder().addSlurmNames(name), false).stream()
                .filter(job -> !job.hasElement() && isMine(job))
                .map(Job::getUid)
                .toList();
    }

    /** Returns whether all nodes can start a step in a container. */
    public boolean runsContainerSteps() {
        return nodeList().stream().allMatch(entry -> ContainerSteps.runOn(entry.node()));
    }

    public static CliException invalidId(String id) {
        return CliException.refused("NOT_FOUND: " + INVALID_ID + ": " + id);
    }

    /** Returns the error for an id that was not found, which says if the job may have been purged. */
    public CliException unknownJob(String id) {
        return invalidId(id + Purges.hint(meta().getHistoryMarks(), id));
    }
}
