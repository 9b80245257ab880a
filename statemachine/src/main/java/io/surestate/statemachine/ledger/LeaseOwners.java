package io.surestate.statemachine.ledger;

import io.surestate.api.Roles;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Eviction;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps a principal from the holds and named allocations of the others in its tenant. The handlers deal with other tenants. Pure. */
public final class LeaseOwners {
    private LeaseOwners() {}

    /** Returns why a command may not act on what it names. */
    public static Optional<Outcome> refusal(ClusterState state, Envelope command) {
        if (command.getAnyOwner() || command.getTenant().isEmpty()) {
            return Optional.empty();
        }
        return switch (command.getCommandCase()) {
            case CONFIRM_HOLD -> ofHold(state, command, command.getConfirmHold().getHold());
            case RENEW_HOLD -> ofHold(state, command, command.getRenewHold().getHold());
            case RELEASE_HOLD -> ofHold(state, command, command.getReleaseHold().getHold());
            case RELEASE_ALLOCATIONS ->
                ofAllocations(
                        command,
                        Stream.concat(
                                state
                                        .named(
                                                command.getTenant(),
                                                command.getReleaseAllocations().getName())
                                        .stream(),
                                live(state, command.getReleaseAllocations().getAllocationsList().stream())));
            // An eviction frees a nomination at once. Any other named allocation stays until its owner releases it.
            case COMMIT_PLAN ->
                ofAllocations(
                        command,
                        live(
                                        state,
                                        command.getCommitPlan().getPlan().getGangsList().stream()
                                                .flatMap(gang -> gang.getEvictionsList().stream())
                                                .map(Eviction::getAllocation))
                                .filter(AllocationStates::isNomination));
            default -> Optional.empty();
        };
    }

    private static Stream<Allocation> live(ClusterState state, Stream<AllocationRef> refs) {
        return refs.flatMap(ref -> state.allocation(ref.getNode(), ref.getId()).stream());
    }

    private static Optional<Outcome> ofHold(ClusterState state, Envelope command, String id) {
        return state.hold(id)
                .filter(hold -> isOfAnother(command, hold.getTenant(), hold.getPrincipal()))
                .map(hold -> denied(command, "hold " + id, hold.getPrincipal()));
    }

    private static Optional<Outcome> ofAllocations(Envelope command, Stream<Allocation> allocations) {
        return allocations
                .filter(one -> !one.hasTask() && isOfAnother(command, one.getTenant(), one.getPrincipal()))
                .findFirst()
                .map(one -> denied(command, "allocation " + one.getId(), one.getPrincipal()));
    }

    private static boolean isOfAnother(Envelope command, String tenant, String owner) {
        return tenant.equals(command.getTenant()) && !isOwner(command.getPrincipal(), owner);
    }

    /** What was made without authentication belongs to the whole tenant. */
    static boolean isOwner(String principal, String owner) {
        return owner.isEmpty() || owner.equals(Roles.ANONYMOUS) || owner.equals(principal);
    }

    private static Outcome denied(Envelope command, String what, String owner) {
        return Outcomes.rejected(
                ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                what,
                "belongs to " + owner,
                "one that " + command.getPrincipal() + " owns, or an admin's request");
    }
}
