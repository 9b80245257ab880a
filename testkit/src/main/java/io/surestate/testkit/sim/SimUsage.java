package io.surestate.testkit.sim;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.UsageDimension;
import io.surestate.server.ServerCore;
import io.surestate.server.api.Visibility;
import io.surestate.server.subsystem.sums.SumsQuery;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.state.AllocationStates;
import io.surestate.statemachine.state.Change;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts what each tenant's tasks have held from the log, and compares that with the sums of usage. Not thread-safe. */
final class SimUsage {
    private static final long DRIFT_MILLIS = 2_000;

    /** A report at this much after the last release also has what a wrong clock dated in the future. */
    private static final long LATER_MILLIS = Duration.ofDays(1).toMillis();

    private final Map<String, Allocation> firstHeld = new HashMap<>();
    private final Map<String, Long> cpuMillis = new TreeMap<>();
    private long lastMillis;

    void add(AppliedEntry entry) {
        for (Change change : entry.changes()) {
            if (change instanceof Change.AllocationPut put
                    && put.allocation().hasTask()
                    && (TaskReports.mayRun(put.allocation()) || AllocationStates.isSpare(put.allocation()))) {
                firstHeld.putIfAbsent(put.allocation().getId(), put.allocation());
            } else if (change instanceof Change.AllocationRemoved removed) {
                Optional.ofNullable(firstHeld.remove(removed.allocation().getId()))
                        .ifPresent(first -> count(first, removed.allocation(), entry.timeMillis()));
            }
        }
    }

    private void count(Allocation first, Allocation last, long clusterMillis) {
        long millis = last.getChangedMillis() - first.getChangedMillis();
        long byCluster = clusterMillis - first.getChangedClusterMillis();
        if (first.getChangedClusterMillis() != 0 && Math.abs(millis - byCluster) > DRIFT_MILLIS) {
            millis = byCluster;
        }
        long cores = last.getClaim().getCoresList().stream()
                .mapToLong(CoreShare::getMilli)
                .sum();
        long held = Math.round(cores / 1_000.0 * millis);
        if (held > 0) {
            cpuMillis.merge(last.getTenant(), held, Long::sum);
        }
        lastMillis = Math.max(lastMillis, last.getChangedMillis());
    }

    /** Returns how a server's sums differ. Each allocation must be in them once, whatever has crashed meanwhile. */
    Optional<String> differs(ServerCore server) {
        if (!firstHeld.isEmpty()) {
            return Optional.empty();
        }
        ListUsageSumsRequest request = ListUsageSumsRequest.newBuilder()
                .addBy(UsageDimension.USAGE_DIMENSION_TENANT)
                .build();
        Map<String, Long> summed = new SumsQuery(request, ZoneOffset.UTC, "", Visibility.ALL)
                        .answer(
                                server.applyLoop().views().newest(),
                                lastMillis + LATER_MILLIS,
                                server.agents().telemetry())
                        .getSumsList()
                        .stream()
                        .filter(sum -> sum.getAmounts().getCpuMillisHeld() > 0)
                        .collect(Collectors.toMap(
                                sum -> sum.getKey().getTenant(),
                                sum -> sum.getAmounts().getCpuMillisHeld()));
        return summed.equals(cpuMillis)
                ? Optional.empty()
                : Optional.of("the sums of usage are " + summed + ", and the log has " + cpuMillis);
    }
}
