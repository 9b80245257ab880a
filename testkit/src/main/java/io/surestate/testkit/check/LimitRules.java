package io.surestate.testkit.check;

import io.surestate.api.JobClasses;
import io.surestate.api.Quotas;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.PlanResult;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.value.Ids;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks, by a count of its own, that no plan of a client exceeds its tenant's quota on cores or devices, exceeds a limit on the running
 * jobs of a user, or takes a reserved node, while limits apply to external schedulers. It knows neither trees of tenants, moves nor
 * recurring reservations. Not thread-safe.
 */
public final class LimitRules {
    private final Map<String, Allocation> counted = new HashMap<>();
    private final Map<String, Job> jobs = new HashMap<>();
    private final Map<String, Object> resources = new HashMap<>();
    private ClusterMeta meta = ClusterMeta.getDefaultInstance();

    /** Checks the next entry and its result. */
    public Optional<String> add(CommittedEntry committed, AppliedEntry applied) {
        Set<String> external = ofClients(committed, applied);
        for (Change change : applied.changes()) {
            follow(change);
            if (change instanceof Change.AllocationPut put
                    && external.remove(put.allocation().getId())
                    && put.allocation().getEpoch() == applied.revision()
                    && (meta.getFeatureLevel() >= FeatureLevels.EXTERNAL_LIMITS_ALWAYS
                            || meta.getQueueSettings().getLimitExternalSchedulers())) {
                Optional<String> problem = problem(put.allocation());
                if (problem.isPresent()) {
                    return Optional.of("limits at " + applied.revision() + ": "
                            + put.allocation().getId() + " " + problem.get());
                }
            }
        }
        return Optional.empty();
    }

    /** The ids of the allocations that plans of clients have got. */
    private static Set<String> ofClients(CommittedEntry committed, AppliedEntry applied) {
        List<Envelope> commands =
                committed.entry().map(LogEntry::getCommandsList).orElse(List.of());
        Set<String> ids = new HashSet<>();
        for (int i = 0; i < commands.size(); i++) {
            PlanResult result = applied.outcomes().get(i).getPlan();
            if (commands.get(i).hasRequest()) {
                result.getCommittedList()
                        .forEach(gang -> IntStream.range(0, gang.getAllocations())
                                .forEach(at -> ids.add(Ids.of(result.getRevision(), gang.getFirstOrdinal() + at))));
            }
        }
        return ids;
    }

    private void follow(Change change) {
        if (change instanceof Change.MetaPut put) {
            meta = put.meta();
        } else if (change instanceof Change.JobPut put) {
            jobs.put(put.job().getUid(), put.job());
        } else if (change instanceof Change.JobFinished finished) {
            jobs.remove(finished.job().getUid());
        } else if (change instanceof Change.ResourcePut put) {
            resources.put(put.kind() + "/" + put.name(), put.object());
        } else if (change instanceof Change.ResourceDeleted deleted) {
            resources.remove(deleted.kind() + "/" + deleted.name());
        } else if (change instanceof Change.AllocationRemoved removed) {
            counted.remove(removed.allocation().getId());
        } else if (change instanceof Change.AllocationPut put) {
            counted.put(put.allocation().getId(), put.allocation());
            counted.values().removeIf(one -> one.getState() == AllocationState.ALLOCATION_STATE_RELEASING);
        }
    }

    private Optional<String> problem(Allocation made) {
        for (Object resource : resources.values()) {
            if (resource instanceof Tenant tenant && exceeds(made, tenant)) {
                return Optional.of("exceeds the quota of " + tenant.getName());
            }
            if (resource instanceof JobClass rules && exceeds(made, rules)) {
                return Optional.of("exceeds the limit of " + rules.getName());
            }
            if (resource instanceof AdvanceReservation reservation && intrudes(made, reservation)) {
                return Optional.of("intrudes on " + reservation.getName());
            }
        }
        return Optional.empty();
    }

    private boolean exceeds(Allocation made, Tenant tenant) {
        return made.getTenant().equals(tenant.getName())
                && Quotas.amounts(tenant.getMax()).entrySet().stream()
                        .anyMatch(max -> milli(made, max.getKey()) > 0
                                && counted.values().stream()
                                                .filter(one -> one.getTenant().equals(tenant.getName()))
                                                .mapToLong(one -> milli(one, max.getKey()))
                                                .sum()
                                        > max.getValue());
    }

    private static long milli(Allocation allocation, String resource) {
        Claim claim = allocation.getClaim();
        return switch (resource) {
            case Quotas.CPU ->
                claim.getCoresList().stream().mapToLong(CoreShare::getMilli).sum();
            case "gpu" ->
                claim.getDevicesList().stream().mapToLong(DeviceShare::getMilli).sum();
            default -> 0;
        };
    }

    private boolean exceeds(Allocation made, JobClass rules) {
        Job job = jobs.get(made.getTask().getJobUid());
        if (job == null
                || !rules.getPerUser().hasRunningJobs()
                || !job.getSpec().getJobClass().equals(rules.getName())) {
            return false;
        }
        List<String> holding = counted.values().stream()
                .flatMap(one -> Stream.ofNullable(jobs.get(one.getTask().getJobUid())))
                .filter(other -> other.getSpec().getJobClass().equals(rules.getName())
                        && JobClasses.user(other).equals(JobClasses.user(job)))
                .map(Job::getUid)
                .toList();
        boolean starts = Collections.frequency(holding, job.getUid()) == 1;
        return starts && Set.copyOf(holding).size() > rules.getPerUser().getRunningJobs();
    }

    private boolean intrudes(Allocation made, AdvanceReservation reservation) {
        long now = meta.getTimeMillis() + meta.getWallOffsetMillis();
        long limit = jobs.getOrDefault(made.getTask().getJobUid(), Job.getDefaultInstance())
                .getSpec()
                .getTimeLimitMillis();
        return reservation.getNodesList().contains(made.getNode())
                && !reservation.getTenantsList().contains(made.getTenant())
                && now < reservation.getStartMillis() + reservation.getDurationMillis()
                && (limit == 0 || reservation.getStartMillis() <= now);
    }
}
