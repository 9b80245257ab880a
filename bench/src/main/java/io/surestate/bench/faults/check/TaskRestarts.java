package io.surestate.bench.faults.check;

import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.Event.Operation;
import io.surestate.bench.faults.history.Event.Started;
import io.surestate.bench.faults.history.Event.StoredJob;
import io.surestate.bench.faults.history.Event.TaskRun;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.history.History;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A task is cut short or run again only if a fault killed it, or kept its node from a leader for a whole lease. */
final class TaskRestarts {
    /** The last mark, report or heartbeat before a fault can be this old. */
    private static final long SLACK_MILLIS = 2_000;

    private static final Set<String> ENDED = Set.of("SUCCEEDED", "FAILING", "FAILED", "CANCELLING", "CANCELLED");

    private final History history;
    private final long leaseMillis;

    private TaskRestarts(History history) {
        this.history = history;
        leaseMillis = history.first(Started.class).orElseThrow().leaseMillis() - SLACK_MILLIS;
    }

    static List<String> check(History history) {
        TaskRestarts restarts = new TaskRestarts(history);
        return Stream.concat(restarts.real(), restarts.simulated()).toList();
    }

    private Stream<String> real() {
        Map<String, Long> lastStart = new HashMap<>();
        history.all(TaskRun.class).forEach(run -> lastStart.merge(run.job(), run.first(), Math::max));
        return history.all(TaskRun.class).stream()
                .filter(run -> !run.completed() || run.first() < lastStart.getOrDefault(run.job(), 0L))
                .filter(run -> history.all(Fault.class).stream().noneMatch(fault -> explains(fault, run)))
                .map(run -> "ended or ran again without need: " + run);
    }

    private boolean explains(Fault fault, TaskRun run) {
        if (run.last() < fault.injected() - SLACK_MILLIS || run.last() > fault.ended()) {
            return false;
        }
        boolean leaseOver = run.guarded() && run.last() - fault.injected() >= leaseMillis;
        boolean onNode = fault.target().equals(run.node());
        boolean direct = switch (fault.harm()) {
            case NONE -> false;
            case TASK -> fault.target().equals(run.job());
            case LEASE -> onNode && leaseOver;
            case NODE -> onNode;
        };
        return direct || (leaseOver && outlastsLease(fault));
    }

    /** Simulated tasks write no marks, and no fault is aimed at their nodes. An outage of a whole lease explains one restart. */
    private Stream<String> simulated() {
        long longOutages = history.all(Fault.class).stream()
                .filter(this::outlastsLease)
                .map(Fault::injected)
                .distinct()
                .count();
        Set<String> simulated = history.all(Write.class).stream()
                .filter(write -> write.operation() == Operation.SIMULATE)
                .map(Write::name)
                .collect(Collectors.toSet());
        return history.all(StoredJob.class).stream()
                .filter(job -> simulated.contains(job.name()))
                .filter(job -> longOutages == 0
                        ? job.attempt() != 1 || !job.phase().equals("RUNNING")
                        : job.attempt() > 1 + longOutages || ENDED.contains(job.phase()))
                .map(job -> "ended or ran again without need: " + job);
    }

    private boolean outlastsLease(Fault fault) {
        return history.outageMillis(fault.injected(), fault.ended()) >= leaseMillis;
    }
}
