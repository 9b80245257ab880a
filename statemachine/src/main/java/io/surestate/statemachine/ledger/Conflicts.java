package io.surestate.statemachine.ledger;

import io.surestate.api.Names;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.PlanConflict;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.decision.StoredText;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Collects the conflicts of one gang of a plan, at most one per placement. Not thread-safe. */
final class Conflicts {
    private static final int ABOUT_THE_GANG = -1;

    private final StateTransaction txn;
    private final int gang;
    private final String jobUid;
    private final List<PlanConflict> found = new ArrayList<>();
    private int placement = ABOUT_THE_GANG;

    /** @param gang position in the plan */
    Conflicts(StateTransaction txn, int gang, String jobUid) {
        this.txn = txn;
        this.gang = gang;
        this.jobUid = jobUid;
    }

    /** Attributes the following conflicts to this placement. */
    void aboutPlacement(int position) {
        placement = position;
    }

    void aboutTheGang() {
        placement = ABOUT_THE_GANG;
    }

    String text(StoredText text) {
        return text.in(txn);
    }

    boolean none() {
        return found.isEmpty();
    }

    List<PlanConflict> list() {
        return Collections.unmodifiableList(found);
    }

    /** About the gang, its job or its name. */
    void add(ConflictKind kind, String what, String value, String expected) {
        add(kind, "", what, value, expected);
    }

    /** Adds a conflict of a placement's claim and returns false. Behind {@code ||}, a valid claim builds no text. */
    boolean rejectClaim(Placement placement, String what, String value, String expected) {
        add(ConflictKind.CONFLICT_KIND_CLAIM, placement.getNode(), what, value, expected);
        return false;
    }

    void add(ConflictKind kind, String node, String what, String value, String expected) {
        found.add(conflict(kind, node, what, value, expected).build());
    }

    /**
     * Adds a conflict for a resource in use.
     *
     * @param holder the default instance = none, or a placement of the same plan
     * @param since revision since which it is in use
     */
    void taken(String node, String what, Amount amount, Allocation holder, long since) {
        String by = holder.getId().isEmpty() ? "" : ", held by " + holder.getId() + " of " + owner(holder);
        found.add(conflict(
                        ConflictKind.CONFLICT_KIND_TAKEN,
                        node,
                        what,
                        Long.toString(amount.requested()),
                        "at most " + amount.free() + ", which is free" + by)
                .setHolder(holder.getId())
                .setAsked(amount.requested())
                .setFree(amount.free())
                .setSinceRevision(since)
                .build());
    }

    /** Adds a conflict of the gang with a quota or a class limit. */
    void exceeded(ConflictKind kind, String what, String message, Amount amount) {
        found.add(conflict(kind, "", what, what + ": " + message)
                .setAsked(amount.requested())
                .setFree(amount.free())
                .build());
    }

    void reserved(String node, String reservation, String message) {
        String what = "reservation " + reservation;
        found.add(conflict(ConflictKind.CONFLICT_KIND_RESERVATION, node, what, node + " " + what + ": " + message)
                .build());
    }

    void quarantined(String node, int ordinal) {
        add(ConflictKind.CONFLICT_KIND_QUARANTINED, node, "device " + ordinal, "quarantined", "a healthy device");
    }

    /** In thousandths, bytes or bit/s. */
    record Amount(long requested, long free) {}

    private PlanConflict.Builder conflict(ConflictKind kind, String node, String what, String value, String expected) {
        return conflict(kind, node, what, Names.message(node.isEmpty() ? what : node + " " + what, value, expected));
    }

    private PlanConflict.Builder conflict(ConflictKind kind, String node, String what, String message) {
        return PlanConflict.newBuilder()
                .setKind(kind)
                .setGang(gang)
                .setPlacement(placement)
                .setJobUid(jobUid)
                .setNode(node)
                .setWhat(what)
                .setMessage(message);
    }

    private static String owner(Allocation holder) {
        return holder.hasTask()
                ? "job " + holder.getTask().getJobUid()
                : holder.getName() + " of tenant " + holder.getTenant();
    }

    /** Adds a conflict and returns false if a service needs the job for its {@code minReady}. */
    boolean mayStop(Job job) {
        Optional<String> problem = ReadyReplicas.stopProblem(txn.state(), job);
        problem.ifPresent(why -> add(
                ConflictKind.CONFLICT_KIND_JOB,
                "job " + job.getUid(),
                "ready",
                "a ready replacement first, since it is " + why));
        return problem.isEmpty();
    }
}
