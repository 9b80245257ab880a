package io.surestate.testkit.check;

import io.surestate.api.Services;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Eviction;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.ReconcileService;
import io.surestate.log.v1.ReplicaStop;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.state.Change;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks by an independent count that no preemption, move or step of the controller leaves a service fewer ready replicas than its
 * {@code minReady}, and that every replica belongs to a service. Not thread-safe.
 */
public final class ServiceRules {
    private final Map<String, Service> services = new TreeMap<>();
    /** The live jobs of replicas. */
    private final Map<String, Job> jobs = new TreeMap<>();
    /** Their tasks, by job uid and label. */
    private final Map<String, Map<String, Task>> tasks = new TreeMap<>();

    private final Map<String, Node> nodes = new TreeMap<>();

    /** The allocations that the present entry evicts for a job or a reservation that has waited long enough for minReady. */
    private final Set<String> forced = new HashSet<>();

    private final MinReadyOverrides overrides = new MinReadyOverrides();
    private final Consumer<String> seen;

    /** @param seen gets the name of each rare case, so that a test can tell whether its seeds reach it */
    public ServiceRules(Consumer<String> seen) {
        this.seen = seen;
    }

    /** Checks the next entry and its result. */
    public Optional<String> add(CommittedEntry committed, AppliedEntry applied) {
        List<Envelope> commands =
                committed.entry().map(LogEntry::getCommandsList).orElse(List.of());
        List<String> problems = new ArrayList<>();
        forced.clear();
        applied.changes().forEach(change -> overrides.follow(change, applied.revision()));
        for (int at = 0; at < commands.size(); at++) {
            Plan plan = commands.get(at).getCommitPlan().getPlan();
            for (GangPlacement gang : plan.getGangsList()) {
                addForced(
                                gang,
                                plan.getSeenRevision(),
                                committed.entry().orElseThrow().getTimeMillis())
                        .ifPresent(problems::add);
            }
            if (commands.get(at).hasReconcileService()
                    && !applied.outcomes().get(at).hasRejected()) {
                step(commands.get(at).getReconcileService()).ifPresent(problems::add);
            }
        }
        applied.changes().forEach(change -> follow(change).ifPresent(problems::add));
        jobs.values().stream()
                .filter(job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING
                        || job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING)
                .filter(job -> !job.getStatus().getCompleting())
                .filter(job -> serviceOf(job).getStatus().getReplicasList().stream()
                        .noneMatch(replica -> replica.getJobUid().equals(job.getUid())))
                .forEach(job -> problems.add("replica " + job.getName() + " belongs to no service"));
        return problems.stream().findFirst().map(what -> "services at " + applied.revision() + ": " + what);
    }

    private Optional<String> addForced(GangPlacement gang, long seenRevision, long timeMillis) {
        for (Eviction eviction : gang.getEvictionsList()) {
            String id = eviction.getAllocation().getId();
            for (Job replica : eviction.getIgnoreMinReady() ? jobs.values() : List.<Job>of()) {
                if (tasksOf(replica.getUid())
                        .anyMatch(task -> task.getAllocationId().equals(id))) {
                    if (!overrides.allows(gang, eviction, replica.getTenant(), seenRevision, timeMillis)) {
                        return Optional.of("an eviction of " + replica.getName() + " may not ignore minReady");
                    }
                    forced.add(id);
                }
            }
        }
        return Optional.empty();
    }

    /** An accepted step has seen the service as it was before the entry. */
    private Optional<String> step(ReconcileService step) {
        List<String> stopped =
                step.getStopsList().stream().map(ReplicaStop::getJobUid).toList();
        List<String> ready = step.getStatus().getReplicasList().stream()
                .filter(replica -> replica.getState() == ReplicaState.REPLICA_STATE_READY)
                .map(Replica::getJobUid)
                .toList();
        long left = ready.stream().filter(uid -> !stopped.contains(uid)).count();
        int minReady = services.getOrDefault(step.getService(), Service.getDefaultInstance())
                .getMinReady();
        return Optional.of("a step leaves " + left + " ready, with minReady " + minReady)
                .filter(any -> left < ready.size() && left < minReady);
    }

    private Optional<String> follow(Change change) {
        if (change instanceof Change.ResourcePut put && put.object() instanceof Service service) {
            services.put(put.name(), service);
        } else if (change instanceof Change.ResourceDeleted deleted && deleted.object() instanceof Service) {
            services.remove(deleted.name());
        } else if (change instanceof Change.NodePut put) {
            nodes.put(put.node().getName(), put.node());
        } else if (change instanceof Change.TaskPut put
                && jobs.containsKey(put.task().getJobUid())) {
            tasks.computeIfAbsent(put.task().getJobUid(), first -> new TreeMap<>())
                    .put(put.task().getGroup() + "/" + put.task().getIndex(), put.task());
        } else if (change instanceof Change.JobFinished finished) {
            jobs.remove(finished.job().getUid());
            tasks.remove(finished.job().getUid());
        } else if (change instanceof Change.JobPut put && put.job().hasReplicaOf()) {
            return changed(put.job());
        }
        return Optional.empty();
    }

    private Optional<String> changed(Job job) {
        Service service = serviceOf(job);
        long before = ready(service);
        jobs.put(job.getUid(), job);
        EndCode code = job.getStatus().getTermination().getCode();
        boolean voluntary =
                (code == EndCode.END_CODE_PREEMPTED || code == EndCode.END_CODE_MOVED) && !hasDrainDeadline(job);
        long after = ready(service);
        boolean fallsShort = voluntary && after < before && after < service.getMinReady();
        if (fallsShort && tasksOf(job.getUid()).anyMatch(task -> forced.contains(task.getAllocationId()))) {
            seen.accept("min-ready-overridden");
            return Optional.empty();
        }
        return Optional.of(job.getName() + " is stopped (" + job.getStatus().getReason() + ") with " + after
                        + " left ready")
                .filter(any -> fallsShort);
    }

    /** That is how an operator forces it. */
    private boolean hasDrainDeadline(Job job) {
        return tasksOf(job.getUid()).anyMatch(task -> status(task).getCordon().getDeadlineMillis() != 0);
    }

    private long ready(Service service) {
        return service.getStatus().getReplicasList().stream()
                .filter(replica -> replica.getState() == ReplicaState.REPLICA_STATE_READY)
                .filter(replica -> {
                    JobStatus status = jobs.getOrDefault(replica.getJobUid(), Job.getDefaultInstance())
                            .getStatus();
                    return status.getPhase() == JobPhase.JOB_PHASE_RUNNING
                            && status.getAttempt() == replica.getAttempt();
                })
                .filter(replica -> tasksOf(replica.getJobUid())
                        .allMatch(task -> task.getState() == TaskState.TASK_STATE_RUNNING
                                && status(task).getState() == NodeState.NODE_STATE_READY))
                .count();
    }

    private Stream<Task> tasksOf(String uid) {
        return tasks.getOrDefault(uid, Map.of()).values().stream();
    }

    private NodeStatus status(Task task) {
        return nodes.getOrDefault(task.getNode(), Node.getDefaultInstance()).getStatus();
    }

    private Service serviceOf(Job job) {
        return services.getOrDefault(Services.keyOf(job), Service.getDefaultInstance());
    }
}
