package io.surestate.slurm.control;

import io.surestate.api.JobClasses;
import io.surestate.api.JobFilters;
import io.surestate.api.JobNumbers;
import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.RequeueJobRequest;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Values;
import io.surestate.command.job.JobBatches;
import io.surestate.command.job.JobChangeLoop;
import io.surestate.command.job.JobIds;
import io.surestate.command.job.Requeues;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.job.JobSelection;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.step.JobAllocation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the subcommands of scontrol that change jobs. */
public final class JobControl {
    private static final Pattern BY_NAME = Pattern.compile("(?is)(?:job)?name=(.+)");

    private final CliContext context;
    private final Connection connection;

    public JobControl(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    /** Holds or releases jobs. With {@code ownerMayRelease}, an operator's hold is an ordinary one, as after {@code uhold}. */
    public void hold(List<String> words, boolean held, boolean ownerMayRelease) {
        try (Session session = connection.open()) {
            update(
                    session,
                    find(new ClusterQueries(session, context), words),
                    job -> UpdateJobRequest.newBuilder().setHeld(held).setOwnerMayRelease(ownerMayRelease));
        }
    }

    /**
     * Requeues jobs.
     *
     * @param words are ids, and the options {@code Incomplete} and {@code State=SpecialExit}
     */
    public void requeue(List<String> words, boolean hold) {
        List<String> ids = new ArrayList<>(words);
        boolean incomplete = ids.removeIf("incomplete"::equalsIgnoreCase);
        RequeueJobRequest.Builder request = RequeueJobRequest.newBuilder()
                .setHold(hold)
                .setSpecialExit(hold && ids.removeIf(word -> word.matches("(?i)state=(se|special_?exit)")));
        if (requeuesItself(String.join(",", ids).replaceFirst("(?i)^job(id)?[=,]", ""), request)) {
            return;
        }
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            Requeues requeues = new Requeues(session, cluster.jobs());
            List<Map.Entry<String, String>> targets = new ArrayList<>();
            for (Job job : find(cluster, ids)) {
                boolean over = job.getStatus().getFinishedMillis() != 0;
                if (!incomplete && JobSelection.isArray(job)) {
                    requeues.idsOf(job).forEach(id -> targets.add(Map.entry(job.getTenant(), id)));
                } else if (!(incomplete && over)) {
                    targets.add(Map.entry(job.getTenant(), job.getUid()));
                }
            }
            request.setIncludeFinished(!incomplete);
            JobChangeLoop.run(
                    context, targets, target -> requeues.send(request.setJob(target.getValue()), target.getKey(), ""));
        }
    }

    /** A job requeues itself with its own token, so its account needs no credentials. */
    private boolean requeuesItself(String ids, RequeueJobRequest.Builder request) {
        if (context.environment().containsKey("SURESTATE_HOSTFILE")) {
            context.caller().requireOwnProcess();
        }
        Optional<JobAllocation> inside = JobAllocation.find(context.environment());
        Optional<String> own = inside.flatMap(job -> job.uidIfNamed(ids));
        if (own.isPresent()) {
            try (Session session = inside.orElseThrow().connect(connection)) {
                RequestHeader header = header(session, context.environment().getOrDefault("SURESTATE_TENANT", ""));
                session.call(
                        JobsGrpc.getRequeueJobMethod(),
                        request.setHeader(header).setJob(own.get()).build());
            }
        }
        return own.isPresent();
    }

    /**
     * Changes jobs.
     *
     * @param words are settings such as {@code JobId=17 TimeLimit=+30}, or {@code job 17 Priority=5}
     */
    public void update(List<String> words) {
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            JobSettings settings = new JobSettings(
                    words,
                    cluster,
                    context.time().instant().atZone(context.caller().zone()));
            List<Job> jobs = find(cluster, List.of(settings.ids()));
            update(session, jobs, job -> {
                UpdateJobRequest.Builder request = UpdateJobRequest.newBuilder();
                settings.applyTo(job, request);
                return request;
            });
        }
    }

    /** Puts the jobs ahead of their owner's other pending ones of the same account, partition and QOS, by lowering those. */
    public void top(List<String> words) {
        try (Session session = connection.open()) {
            ClusterQueries cluster = new ClusterQueries(session, context);
            List<Job> first = find(cluster, words);
            Function<Job, List<String>> line = job -> List.of(
                    JobClasses.user(job),
                    job.getTenant(),
                    job.getSpec().getJobClass(),
                    job.getSpec().getQos());
            List<String> own = line.apply(first.get(0));
            for (Job job : first) {
                if (SlurmState.of(job) != SlurmState.PENDING
                        || job.hasElement()
                        || !line.apply(job).equals(own)) {
                    throw Values.bad(
                            "job",
                            JobNumbers.of(job.getUid()),
                            "pending jobs or whole arrays of one user, account, partition and QOS");
                }
            }
            Set<String> named = first.stream().map(Job::getUid).collect(Collectors.toSet());
            JobFilter.Builder alike = JobFilter.newBuilder()
                    .addOwners(JobFilters.owner(first.get(0)))
                    .addTenants(first.get(0).getTenant());
            List<Job> others = cluster.jobs().list(alike, false).stream()
                    .filter(job -> SlurmState.of(job) == SlurmState.PENDING && !job.hasElement())
                    .filter(job -> line.apply(job).equals(own) && !named.contains(job.getUid()))
                    .toList();
            Map<Job, Integer> priorities = reordered(first, others);
            update(
                    session,
                    List.copyOf(priorities.keySet()),
                    job -> UpdateJobRequest.newBuilder().setPriority(priorities.getOrDefault(job, 0)));
        }
    }

    /** Returns the new priorities. None exceeds the highest so far, and the other jobs keep their order. */
    private static Map<Job, Integer> reordered(List<Job> first, List<Job> others) {
        ToIntFunction<Job> priority = job -> job.getSpec().getPriority();
        int next = Stream.concat(first.stream(), others.stream())
                .mapToInt(priority)
                .max()
                .orElse(0);
        Map<Job, Integer> priorities = new LinkedHashMap<>();
        for (Job job : first) {
            priorities.put(job, next--);
        }
        int excess = others.stream().mapToInt(priority).max().orElse(next) - next;
        if (excess > 0) {
            others.forEach(job -> priorities.put(job, priority.applyAsInt(job) - excess));
        }
        priorities.replaceAll((job, value) -> Math.max(-JobLimits.PRIORITY_ABSOLUTE_MAX, value));
        return priorities;
    }

    /**
     * Returns the jobs that the words name.
     *
     * @param words lists of ids, or {@code JobName=NAME} for the caller's live jobs of that name
     */
    private static List<Job> find(ClusterQueries cluster, List<String> words) {
        String text = String.join(",", words);
        Matcher byName = BY_NAME.matcher(text);
        List<String> ids = byName.matches()
                ? cluster.jobsNamed(byName.group(1))
                : JobSelection.ids(List.of(text.replaceFirst("(?i)^job(id)?[=,]", "")));
        if (ids.isEmpty()) {
            throw byName.matches()
                    ? JobSelection.invalidId(Names.shown(text))
                    : CliException.usage("job: missing (expected: job ids)");
        }
        return new JobIds(cluster.jobs())
                .findAll(ids).entrySet().stream()
                        .map(found -> found.getValue().orElseThrow(() -> cluster.unknownJob(found.getKey())))
                        .toList();
    }

    private void update(Session session, List<Job> jobs, Function<Job, UpdateJobRequest.Builder> change) {
        JobBatches batches = new JobBatches(session);
        if (batches.suits(jobs.size())) {
            batches.update(
                    context,
                    jobs.stream()
                            .map(job -> change.apply(job).setJob(job.getUid()).build())
                            .toList(),
                    (id, result) -> {});
            return;
        }
        JobChangeLoop.run(
                context,
                jobs,
                job -> session.call(
                        JobsGrpc.getUpdateJobMethod(),
                        change.apply(job)
                                .setHeader(header(session, job.getTenant()))
                                .setJob(job.getUid())
                                .build()));
    }

    public static RequestHeader header(Session session, String tenant) {
        return session.header("").toBuilder().setTenant(tenant).build();
    }
}
