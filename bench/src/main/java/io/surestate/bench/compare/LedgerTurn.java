package io.surestate.bench.compare;

import io.surestate.bench.commit.ClosedLoop;
import io.surestate.bench.harness.BenchmarkFailed;
import java.util.List;
import java.util.Locale;

/**
 * One run of a load, with the CPU time that a command took on each server.
 *
 * @param followerMicros the mean of the followers
 */
record LedgerTurn(ClosedLoop.Result result, double leaderMicros, double followerMicros) {
    private static final int SECONDS = 3;

    /** @param leader the index of the leader among the servers */
    static LedgerTurn run(ClosedLoop load, int inFlight, List<ProcessHandle> servers, int leader)
            throws InterruptedException {
        List<ProcessHandle> leading = List.of(servers.get(leader));
        double allBefore = cpuMicros(servers);
        double leaderBefore = cpuMicros(leading);
        ClosedLoop.Result result = load.run(inFlight, SECONDS, 1);
        double ofLeader = cpuMicros(leading) - leaderBefore;
        double ofFollower = (cpuMicros(servers) - allBefore - ofLeader) / (servers.size() - 1);
        return new LedgerTurn(result, ofLeader / load.succeeded(), ofFollower / load.succeeded());
    }

    private static double cpuMicros(List<ProcessHandle> processes) {
        return processes.stream()
                .map(process ->
                        process.info().totalCpuDuration().orElseThrow(() -> new BenchmarkFailed("a server has exited")))
                .mapToDouble(used -> used.toNanos() / 1e3)
                .sum();
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s CPU us/command %.0f / %.0f", result, leaderMicros, followerMicros);
    }
}
