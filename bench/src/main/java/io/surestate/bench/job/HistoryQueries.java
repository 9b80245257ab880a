package io.surestate.bench.job;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.Job;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.SeededHistory;
import io.surestate.bench.harness.ServerRestart;
import io.surestate.log.v1.LogEntry;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Times sacct over a long history on one server. 100 users submit 5,000 jobs a day with environments of 3 KB, and one job in a hundred
 * lives for a week. The commands run in this process, as they would in the command service.
 */
@Command(name = "HistoryQueries", description = "Measure how long sacct takes after so many finished jobs.")
public final class HistoryQueries implements Callable<Integer> {
    private static final int USERS = 100;
    private static final int JOBS_PER_DAY = 5_000;
    private static final int JOBS_PER_ENTRY = 5;
    private static final int LONG_EVERY = 101;
    private static final int LONG_LIFE_JOBS = 7 * JOBS_PER_DAY;
    private static final int VARIABLES = 30;
    private static final int RUNS = 11;
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    @Parameters(
            index = "0",
            paramLabel = "JOBS",
            converter = IntegerArgument.Positive.class,
            description = "Finished jobs.")
    private int jobs;

    private final long nowMillis = System.currentTimeMillis();
    private final Job template = template();

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run(1, ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            SeededHistory.add(cluster, api, jobs / JOBS_PER_ENTRY, this::entry);
            ServerRestart.seconds(cluster, api.client());
            String server = cluster.layout().endpoint(0).toString();
            LocalDate middle = LocalDate.ofInstant(Instant.ofEpochMilli(wallMillis(jobs / 2)), ZoneId.systemDefault());
            String day = " -S " + middle + " -E " + middle.plusDays(1);
            // Each run asks for another user, so that no run finds its rows in a cache.
            time(server, "one user's day", run -> "-u user-" + run + day);
            time(server, "a user without jobs, since 1971", run -> "-u nobody-" + run + " -S 1971-01-01");
            time(server, "the day of all users", run -> "-a" + day);
        });
        return CommandLine.ExitCode.OK;
    }

    /** Returns an admitted job with an environment of 3 KB. */
    static Job template() {
        Random random = new Random(1);
        Job.Builder job = Api.shellJob("template", 1, "true").toBuilder();
        for (int i = 0; i < VARIABLES; i++) {
            job.getSpecBuilder()
                    .getGroupsBuilder(0)
                    .addEnvBuilder()
                    .setName("MODULE_" + i)
                    .setValue(("/opt/apps/" + Long.toHexString(random.nextLong()) + ":").repeat(3));
        }
        return JobAdmission.admit(job.build(), "default", "anonymous");
    }

    private long wallMillis(int job) {
        return nowMillis - (jobs - job) * DAY_MILLIS / JOBS_PER_DAY;
    }

    private LogEntry.Builder entry(int number) {
        int first = number * JOBS_PER_ENTRY;
        LogEntry.Builder entry = LogEntry.newBuilder().setWallMillis(wallMillis(first));
        for (int n = first; n < first + JOBS_PER_ENTRY; n++) {
            Job.Builder job = template.toBuilder().setName("job-" + n);
            job.getSpecBuilder()
                    .addAnnotationsBuilder()
                    .setKey(JobClasses.USER_ANNOTATION)
                    .setValue("user-" + n % USERS);
            entry.addCommandsBuilder().getSubmitJobBuilder().setJob(job);
            if (n % LONG_EVERY != 0) {
                cancel(entry, n);
            }
            if (n >= LONG_LIFE_JOBS && (n - LONG_LIFE_JOBS) % LONG_EVERY == 0) {
                cancel(entry, n - LONG_LIFE_JOBS);
            }
        }
        return entry;
    }

    private static void cancel(LogEntry.Builder entry, int job) {
        entry.addCommandsBuilder().getCancelJobBuilder().setTenant("default").setJob("job-" + job);
    }

    private void time(String server, String what, IntFunction<String> options) {
        CommandTimes.print(jobs + " jobs, " + what, server, RUNS, run -> "slurm sacct -nX " + options.apply(run));
    }
}
