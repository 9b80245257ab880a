package io.surestate.cli.slurm;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.RequeueJobRequest;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.cli.CliContext;
import io.surestate.cli.CliException;
import io.surestate.cli.connect.Connection;
import io.surestate.cli.connect.Session;
import io.surestate.cli.input.Times;
import io.surestate.cli.input.Values;
import io.surestate.cli.slurm.batch.ClusterQueries;
import io.surestate.cli.slurm.batch.SbatchJob;
import io.surestate.cli.slurm.step.JobAllocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The subcommands of scontrol that change jobs. */
final class JobControl {
    private static final Pattern SETTING = Pattern.compile("(\\w+)([-+]?)=([-+]?)(.+)");

    private final CliContext context;
    private final Connection connection;

    JobControl(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    void hold(String ids, boolean held) {
        try (Session session = connection.open()) {
            JobChangeLoop.run(
                    context,
                    find(session, ids),
                    job -> session.call(
                            JobsGrpc.getUpdateJobMethod(),
                            updateOf(session, job).setHeld(held).build()));
        }
    }

    /** A job requeues itself with its own token, so its account needs no credentials. */
    void requeue(String ids, boolean hold) {
        RequeueJobRequest.Builder request = RequeueJobRequest.newBuilder().setHold(hold);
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
            return;
        }
        try (Session session = connection.open()) {
            JobChangeLoop.run(context, find(session, ids), job -> {
                request.setHeader(header(session, job.getTenant())).setJob(job.getUid());
                return session.call(JobsGrpc.getRequeueJobMethod(), request.build());
            });
        }
    }

    /** @param words such as {@code JobId=17 TimeLimit=+30}, or {@code job 17 Priority=5} */
    void update(List<String> words) {
        List<String> settings = words.size() > 1 && words.get(0).matches("(?i)job(id)?")
                ? Stream.concat(
                                Stream.of("JobId=" + words.get(1)),
                                words.stream().skip(2))
                        .toList()
                : words;
        String ids = "";
        List<BiConsumer<Job, UpdateJobRequest.Builder>> changes = new ArrayList<>();
        for (String word : settings) {
            if (word.matches("(?i)job(id)?=.*")) {
                ids = word.substring(word.indexOf('=') + 1);
            } else {
                changes.add(change(word));
            }
        }
        if (changes.isEmpty()) {
            throw CliException.usage("setting: missing (expected: JobId=ID with TimeLimit, Priority or Nice)");
        }
        try (Session session = connection.open()) {
            List<Job> jobs = find(session, ids);
            new ClusterQueries(session, context).requireJobChanges();
            JobChangeLoop.run(context, jobs, job -> {
                UpdateJobRequest.Builder request = updateOf(session, job);
                changes.forEach(change -> change.accept(job, request));
                return session.call(JobsGrpc.getUpdateJobMethod(), request.build());
            });
        }
    }

    private static BiConsumer<Job, UpdateJobRequest.Builder> change(String word) {
        Matcher setting = SETTING.matcher(word);
        String key = setting.matches() ? setting.group(1).toLowerCase(Locale.ROOT) : "";
        return switch (key) {
            case "timelimit", "time" -> timeLimit(setting.group(2) + setting.group(3), setting.group(4));
            case "priority", "nice" -> {
                int value = SbatchJob.priority(
                        setting.group(1), word.substring(setting.end(1)).replaceFirst("^=", ""));
                yield (job, request) -> request.setPriority(key.equals("nice") ? -value : value);
            }
            default -> throw Values.bad("setting", word, "TimeLimit, Priority or Nice of a job");
        };
    }

    private static BiConsumer<Job, UpdateJobRequest.Builder> timeLimit(String sign, String text) {
        long millis = Times.limitMillis("TimeLimit", text);
        if (sign.isEmpty()) {
            return (job, request) -> request.setTimeLimitMillis(millis);
        }
        return (job, request) -> {
            long before = job.getSpec().getTimeLimitMillis();
            long after = sign.equals("+") ? before + millis : before - millis;
            if (before == 0 || millis == 0 || after <= 0 || sign.length() > 1) {
                throw Values.bad("TimeLimit", sign + text, "a change that leaves some of an existing limit");
            }
            request.setTimeLimitMillis(after);
        };
    }

    private List<Job> find(Session session, String ids) {
        if (ids.isEmpty()) {
            throw CliException.usage("job: missing (expected: job ids)");
        }
        ClusterQueries cluster = new ClusterQueries(session, context);
        return JobSelection.ids(List.of(ids.replaceFirst("(?i)^job(id)?,", ""))).stream()
                .map(id -> cluster.find(id)
                        .orElseThrow(() -> JobSelection.invalidId(id))
                        .getJob())
                .toList();
    }

    private static UpdateJobRequest.Builder updateOf(Session session, Job job) {
        return UpdateJobRequest.newBuilder()
                .setHeader(header(session, job.getTenant()))
                .setJob(job.getUid());
    }

    static RequestHeader header(Session session, String tenant) {
        return session.header("").toBuilder().setTenant(tenant).build();
    }
}
