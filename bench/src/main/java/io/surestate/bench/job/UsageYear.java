package io.surestate.bench.job;

import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.UsageAmounts;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.SeededHistory;
import io.surestate.bench.harness.ServerRestart;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.LossDay;
import io.surestate.log.v1.PutLossSums;
import io.surestate.log.v1.PutUsageSums;
import io.surestate.log.v1.UsageAccount;
import io.surestate.log.v1.UsageDay;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.testkit.cluster.ClusterLayout;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Times reports of a year on one server. Its sums are seeded: each user has held two models of devices in every half hour, and the lists of the losses are full for every cause and day. */
@Command(name = "UsageYear", description = "Measure how long reports of a year's usage take with so many active users.")
public final class UsageYear implements Callable<Integer> {
    private static final int DAYS = 365;
    private static final int HALF_HOURS = 48;
    private static final int TENANTS = 20;
    private static final int NODES = 1_000;
    private static final int JOBS_LISTED = 100;
    private static final int RUNS = 5;

    @Parameters(
            index = "0",
            paramLabel = "USERS",
            converter = IntegerArgument.Positive.class,
            description = "Users who are active every day.")
    private int users;

    private final LocalDate first = LocalDate.now(ZoneOffset.UTC).minusDays(DAYS);
    private final Random random = new Random(1);

    @Override
    public Integer call() throws IOException, InterruptedException {
        BenchCluster.useShippedFlags();
        BenchCluster.run(1, ClusterLayout::withDefaultTiming, (cluster, api, threads) -> {
            SeededHistory.add(cluster, api, DAYS, this::day);
            ServerRestart.seconds(cluster, api.client());
            String server = cluster.layout().endpoint(0).toString();
            for (String by : List.of("tenant", "month,tenant,model", "month,user")) {
                CommandTimes.print(
                        users + " users, by " + by,
                        server,
                        RUNS,
                        run -> "usage --start " + first + " --time-zone Europe/Berlin --by " + by);
            }
            CommandTimes.print("losses of " + NODES + " nodes", server, RUNS, run -> "usage --losses --start " + first);
        });
        return CommandLine.ExitCode.OK;
    }

    private LogEntry.Builder day(int number) {
        LogEntry.Builder entry = LogEntry.newBuilder();
        PutUsageSums.Builder sums = entry.addCommandsBuilder().getPutUsageSumsBuilder();
        for (int row = 0; row < 2 * users; row++) {
            UsageDay.Builder day = sums.addDaysBuilder()
                    .setDay((int) first.toEpochDay() + number)
                    .setAccount(UsageAccount.USAGE_ACCOUNT_JOBS)
                    .setTotal(amounts(HALF_HOURS));
            day.getKeyBuilder()
                    .setTenant("tenant-" + row / 2 % TENANTS)
                    .setUser("user-" + row / 2)
                    .setModel(row % 2 == 0 ? "A100" : "H100");
            IntStream.range(0, HALF_HOURS).forEach(index -> day.addHalfHours(amounts(1)));
        }
        PutLossSums losses = losses(number).build();
        entry.addCommandsBuilder().setPutLossSums(losses);
        // The day's records count as purged, so that no report is made of them.
        entry.addCommandsBuilder()
                .getDeleteHistoryBuilder()
                .setDeletionsBefore(number)
                .setLastId("1")
                .setEndedMillis(losses.getEndMillis() - 1);
        return entry;
    }

    private PutLossSums.Builder losses(int number) {
        long start =
                first.plusDays(number).atStartOfDay(ZoneOffset.UTC).toInstant().toEpochMilli();
        PutLossSums.Builder sums = PutLossSums.newBuilder()
                .setSummedMillisBefore(number == 0 ? 0 : start)
                .setStartMillis(start)
                .setEndMillis(start + Duration.ofDays(1).toMillis());
        for (LossCause cause : EnumSet.range(LossCause.LOSS_CAUSE_WORK, LossCause.LOSS_CAUSE_LOST_NODE)) {
            LossDay.Builder day = sums.addDaysBuilder()
                    .setDay((int) first.toEpochDay() + number)
                    .setCause(cause)
                    .setTruncated(true);
            random.longs(HALF_HOURS, 1, 1L << 40).forEach(day::addHalfHours);
            for (int node = 0; node < NODES; node++) {
                day.addNodesBuilder().setName("node-" + node).setAmount(random.nextLong(1, 1L << 34));
            }
            for (int job = 0; job < JOBS_LISTED; job++) {
                day.addJobsBuilder()
                        .setName("job-" + job)
                        .setTenant("tenant-" + job % TENANTS)
                        .setUid(Ids.of(number + 1, job))
                        .setAmount(random.nextLong(1, 1L << 34));
            }
        }
        return sums;
    }

    private UsageAmounts amounts(int halfHours) {
        long held = halfHours * (1L + random.nextInt(20_000_000));
        return UsageAmounts.newBuilder()
                .setDeviceMillisHeld(held)
                .setDeviceMillisMeasured(held)
                .setDeviceMillisUsed(held / 2)
                .setCpuMillisHeld(8 * held)
                .setCpuMillisUsed(3 * held)
                .setEnergyJoules(held / 3)
                .setCpuEnergyJoules(held / 30)
                .build();
    }
}
