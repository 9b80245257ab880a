package io.surestate.client.scheduler;

import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.CommitPlanRequest;
import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListReservationsRequest;
import io.surestate.api.v1.PlacedGang;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanMode;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.client.ClusterClient;
import io.surestate.client.SurestateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Commits the gangs of a scheduler, and says which were refused. Thread-safe. */
final class Plans {
    private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
    private static final Duration CALL_MAX = Duration.ofSeconds(30);
    private static final int PLAN_BYTES = 16 << 10;
    private static final Set<ConflictKind> LIMITS = EnumSet.of(
            ConflictKind.CONFLICT_KIND_QUOTA,
            ConflictKind.CONFLICT_KIND_CLASS_LIMIT,
            ConflictKind.CONFLICT_KIND_RESERVATION);

    private final String scheduler;
    private final ClusterClient client;

    /**
     * Why a gang was not committed.
     *
     * @param unusable the nodes that look free but are not, because of a reservation, a power budget or a fabric pool
     */
    record Refusal(
            Round.Decision decision, String reason, boolean permanent, long sinceRevision, Set<String> unusable) {}

    Plans(String scheduler, ClusterClient client) {
        this.scheduler = scheduler;
        this.client = client;
    }

    /**
     * Returns sequences of plans, which can be committed side by side. A plan acts for one tenant, so evictions have plans of their
     * own, before those that need them.
     */
    static List<List<List<Round.Decision>>> sequences(List<Round.Decision> decisions) {
        List<List<List<Round.Decision>>> sequences = new ArrayList<>();
        List<List<Round.Decision>> preempting =
                split(decisions.stream().filter(Round.Decision::preempts).toList());
        preempting.addAll(
                split(decisions.stream().filter(one -> one.gang().getNominate()).toList()));
        if (!preempting.isEmpty()) {
            sequences.add(preempting);
        }
        split(decisions.stream()
                        .filter(one -> !one.preempts() && !one.gang().getNominate())
                        .toList())
                .forEach(plan -> sequences.add(List.of(plan)));
        return sequences;
    }

    /** A plan has the gangs of one tenant, and is small enough for the stream of commands unless one gang alone is not. */
    private static List<List<Round.Decision>> split(List<Round.Decision> decisions) {
        List<List<Round.Decision>> plans = new ArrayList<>();
        Map<String, List<Round.Decision>> open = new HashMap<>();
        Map<String, Integer> bytes = new HashMap<>();
        for (Round.Decision decision : decisions) {
            int size = decision.gang().getSerializedSize();
            List<Round.Decision> plan = open.get(decision.tenant());
            if (bytes.merge(decision.tenant(), size, Integer::sum) > PLAN_BYTES || plan == null) {
                plan = new ArrayList<>();
                plans.add(plan);
                open.put(decision.tenant(), plan);
                bytes.put(decision.tenant(), size);
            }
            plan.add(decision);
        }
        return plans;
    }

    List<Refusal> commit(List<Round.Decision> gangs, long revision) {
        CommitPlanRequest.Builder request = CommitPlanRequest.newBuilder();
        request.getHeaderBuilder().setTenant(gangs.get(0).tenant());
        request.getPlanBuilder()
                .setScheduler(scheduler)
                .setSeenRevision(revision)
                .setMode(PlanMode.PLAN_MODE_PER_GROUP)
                .addAllGangs(gangs.stream().map(Round.Decision::gang).toList());
        CommitPlanResponse response = CommitPlanResponse.getDefaultInstance();
        String failure = "its placement was refused";
        try {
            response = client.call(LedgerGrpc.getCommitPlanMethod(), request.build(), CALL_MAX);
        } catch (RuntimeException failed) {
            LOG.warn("a plan has failed: {}", failed.getMessage());
            failure = "its placement has failed: " + failed.getMessage();
        }
        Set<Integer> committed =
                response.getGangsList().stream().map(PlacedGang::getGang).collect(Collectors.toSet());
        Map<Integer, List<PlanConflict>> conflicts = response.getConflictsList().stream()
                .filter(conflict -> conflict.getKindValue() != 0)
                .collect(Collectors.groupingBy(PlanConflict::getGang));
        List<AdvanceReservation> reservations =
                response.getConflictsList().stream().anyMatch(Plans::isReservation) ? reservations() : List.of();
        List<Refusal> refusals = new ArrayList<>();
        for (int position = 0; position < gangs.size(); position++) {
            if (!committed.contains(position)) {
                List<PlanConflict> own = conflicts.getOrDefault(position, List.of());
                refusals.add(new Refusal(
                        gangs.get(position),
                        own.isEmpty() ? failure : own.get(0).getMessage(),
                        isPermanent(gangs.get(position).gang(), own),
                        own.stream()
                                .mapToLong(PlanConflict::getSinceRevision)
                                .max()
                                .orElse(0),
                        own.stream()
                                .flatMap(conflict -> unusable(conflict, reservations).stream())
                                .collect(Collectors.toSet())));
            }
        }
        return refusals;
    }

    /** A job that a limit refuses would otherwise have others preempted in vain again and again. */
    private static boolean isPermanent(GangPlacement gang, List<PlanConflict> conflicts) {
        return conflicts.stream()
                .anyMatch(conflict ->
                        conflict.getPermanent() || (gang.getNominate() && LIMITS.contains(conflict.getKind())));
    }

    /** Returns a reason that the servers accept. */
    static String printable(String reason, int charsMax) {
        return reason.substring(0, Math.min(reason.length(), charsMax)).replaceAll("[\\p{Cc}\\p{Cs}]", " ");
    }

    private static boolean isReservation(PlanConflict conflict) {
        return conflict.getKind() == ConflictKind.CONFLICT_KIND_RESERVATION;
    }

    private List<AdvanceReservation> reservations() {
        try {
            return client.call(
                            SchedulingGrpc.getListReservationsMethod(),
                            ListReservationsRequest.getDefaultInstance(),
                            CALL_MAX)
                    .getReservationsList();
        } catch (SurestateException failed) {
            return List.of();
        }
    }

    /** Whichever of a node's reservations it was, it has the nodes that they all have. */
    private static Set<String> unusable(PlanConflict conflict, List<AdvanceReservation> reservations) {
        String node = conflict.getNode();
        boolean unheld = conflict.getKind() == ConflictKind.CONFLICT_KIND_TAKEN
                && conflict.getHolder().isEmpty();
        if (node.isEmpty() || !(unheld || isReservation(conflict))) {
            return Set.of();
        }
        return reservations.stream()
                .filter(reservation -> !unheld && reservation.getNodesList().contains(node))
                .<Set<String>>map(reservation -> new HashSet<>(reservation.getNodesList()))
                .reduce((one, other) -> {
                    one.retainAll(other);
                    return one;
                })
                .orElse(Set.of(node));
    }
}
