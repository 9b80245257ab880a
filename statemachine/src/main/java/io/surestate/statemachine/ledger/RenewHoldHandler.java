package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.HeldGang;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanResult;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RenewHold;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Extends an active hold and raises its fencing token. On a conflict the hold keeps its token, and lasts as long as before. */
public final class RenewHoldHandler {
    public Outcome decide(StateTransaction txn, Caller caller, RenewHold command) {
        if (!txn.hasLevel(FeatureLevels.LEASES)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.LEASES);
        }
        return Holds.ttlRefusal(command.getTtlMillis())
                .orElseGet(() -> Holds.find(txn, caller, command.getHold())
                        .map(hold -> Holds.refusalIfOver(txn, hold)
                                .or(() -> staleToken(hold, command))
                                .or(() -> turnRefusal(txn, hold))
                                .orElseGet(() -> renew(txn, caller, hold, command)))
                        .orElseGet(() -> Holds.notFound(txn, caller, command.getHold())));
    }

    private static Optional<Outcome> staleToken(Hold hold, RenewHold command) {
        return command.getFencingToken() == 0 || command.getFencingToken() == hold.getFencingToken()
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_STALE_EPOCH,
                        "fencingToken",
                        Long.toString(command.getFencingToken()),
                        Long.toString(hold.getFencingToken())));
    }

    /** Other jobs wait for the end of a turn. */
    private static Optional<Outcome> turnRefusal(StateTransaction txn, Hold hold) {
        return Turns.isTurn(txn, hold)
                ? Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE, "hold", hold.getId(), "one that is not the turn of a job"))
                : Optional.empty();
    }

    private static Outcome renew(StateTransaction txn, Caller caller, Hold hold, RenewHold command) {
        List<PlanConflict> conflicts = conflicts(
                txn, hold, ExternalLimits.of(txn, caller, command.getWindowStartsList(), command.getTtlMillis()));
        PlanResult.Builder result = PlanResult.newBuilder().setRevision(txn.index());
        if (!conflicts.isEmpty()) {
            return Outcomes.plan(result.setHold(hold)
                    .addAllConflicts(new ConflictAdvice(txn).ofHold(conflicts))
                    .build());
        }
        // The holder may rely on the time that an earlier reply has promised.
        long expires = Math.max(hold.getExpiresMillis(), txn.timeMillis() + command.getTtlMillis());
        return Outcomes.plan(result.setHold(txn.put(
                        hold.toBuilder().setExpiresMillis(expires).setFencingToken(Holds.nextFencingToken(txn))))
                .build());
    }

    /** Nothing evicts a hold, so renewals must not outlast a drain, a lowered quota or the start of a reservation. */
    private static List<PlanConflict> conflicts(StateTransaction txn, Hold hold, Optional<ExternalLimits> limits) {
        Map<String, List<Allocation>> byGang = new TreeMap<>();
        for (Allocation held : txn.state().heldBy(hold.getId())) {
            byGang.computeIfAbsent(held.getTask().getJobUid() + "/" + held.getName(), first -> new ArrayList<>())
                    .add(held);
        }
        List<PlanConflict> found = new ArrayList<>();
        for (int i = 0; i < hold.getGangsCount(); i++) {
            HeldGang gang = hold.getGangs(i);
            Conflicts conflicts = new Conflicts(txn, i, gang.getJobUid());
            List<Allocation> own = byGang.getOrDefault(gang.getJobUid() + "/" + gang.getName(), List.of());
            for (int position = 0; position < own.size(); position++) {
                NodeEntry node = txn.state().node(own.get(position).getNode()).orElseThrow();
                if (node.draining()) {
                    conflicts.aboutPlacement(position);
                    conflicts.add(
                            ConflictKind.CONFLICT_KIND_CORDONED,
                            node.node().getName(),
                            "cordon",
                            Cordons.describe(node.node().getStatus().getCordon()),
                            "no drain; move before the hold expires");
                }
            }
            if (conflicts.none()) {
                limits.ifPresent(rules -> rules.checkRenewed(txn, gang, own, conflicts));
            }
            found.addAll(conflicts.list());
        }
        return found;
    }
}
