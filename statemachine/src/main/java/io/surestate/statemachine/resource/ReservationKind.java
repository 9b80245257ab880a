package io.surestate.statemachine.resource;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.Words;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Recurrence;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.Rejected;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Advance reservations of nodes. */
public final class ReservationKind extends ResourceKind<AdvanceReservation> {
    private static final long SECOND_MILLIS = 1_000;
    private static final int DAYS_PER_WEEK = 7;
    private static final long START_MILLIS_MAX =
            Instant.parse("9999-01-01T00:00:00Z").toEpochMilli();

    ReservationKind() {
        super(
                KindCase.RESERVATION,
                AdvanceReservation.class,
                AdvanceReservation.parser(),
                AdvanceReservation::getName,
                SchedulingLimits.RESERVATIONS_MAX);
    }

    @Override
    public AdvanceReservation admit(AdvanceReservation requested) {
        require(Names.labelProblem("name", requested.getName()));
        require(Ranges.problem("nodes", requested.getNodesCount(), 1, NodeLimits.NODES_MAX));
        requested.getNodesList().forEach(node -> require(Names.subdomainProblem("nodes", node)));
        require(Ranges.problem("tenants", requested.getTenantsCount(), 0, SchedulingLimits.RESERVATION_TENANTS_MAX));
        requested.getTenantsList().forEach(tenant -> require(Names.subdomainProblem("tenants", tenant)));
        if (requested.getStartMillis() < 0 || requested.getStartMillis() > START_MILLIS_MAX) {
            throw new InvalidResourceException("start: " + Instant.ofEpochMilli(requested.getStartMillis())
                    + " (expected: a time in the years 1970 to 9998)");
        }
        if (requested.getDurationMillis() == 0) {
            throw new InvalidResourceException("duration: absent (expected: one such as 8h)");
        }
        require(Ranges.durationProblem(
                "duration", requested.getDurationMillis(), SECOND_MILLIS, JobLimits.TIME_LIMIT_MILLIS_MAX));
        if (requested.getRepeat() == Recurrence.UNRECOGNIZED) {
            throw new InvalidResourceException("repeat: unknown (expected: DAILY or WEEKLY)");
        }
        int days = requested.getRepeat() == Recurrence.RECURRENCE_WEEKLY ? DAYS_PER_WEEK : 1;
        if (requested.getRepeat() != Recurrence.RECURRENCE_UNSPECIFIED
                && requested.getDurationMillis() >= Duration.ofDays(days).toMillis()) {
            throw new InvalidResourceException("duration: as long as the period or longer (expected: less than "
                    + Words.counted(days, "day") + ")");
        }
        if (!requested.getTimeZone().isEmpty() && !ZoneId.getAvailableZoneIds().contains(requested.getTimeZone())) {
            throw new InvalidResourceException(
                    Names.message("timeZone", requested.getTimeZone(), "an IANA name, such as Europe/Berlin"));
        }
        return requested.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .clearNextStartMillis()
                .clearRevision()
                .clearMaintenance()
                .clearNodes()
                .addAllNodes(new TreeSet<>(requested.getNodesList()))
                .clearTenants()
                .addAllTenants(new TreeSet<>(requested.getTenantsList()))
                .build();
    }

    /** A reservation affects all tenants, but a caller of one tenant does not learn the names of the others. */
    @Override
    public Optional<AdvanceReservation> visible(ClusterState state, AdvanceReservation object, String tenant) {
        if (tenant.isEmpty()) {
            return Optional.of(object);
        }
        List<String> own = Stream.iterate(
                        tenant,
                        name -> !name.isEmpty(),
                        name -> state.policy()
                                .tenant(name)
                                .map(Tenant::getParent)
                                .orElse(""))
                .filter(object.getTenantsList()::contains)
                .sorted()
                .toList();
        return Optional.of(object.toBuilder().clearTenants().addAllTenants(own).build());
    }

    /** Without a start, a new reservation starts now, and an existing one keeps its start. */
    @Override
    protected AdvanceReservation merge(
            StateTransaction txn, Caller caller, Optional<AdvanceReservation> before, AdvanceReservation admitted) {
        return admitted.getStartMillis() != 0
                ? admitted
                : admitted.toBuilder()
                        .setStartMillis(
                                before.map(AdvanceReservation::getStartMillis).orElse(txn.timestampMillis()))
                        .build();
    }

    /** An exported reservation may have ended, or name nodes that have yet to register with a new cluster. */
    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<AdvanceReservation> changed) {
        for (AdvanceReservation reservation : changed) {
            if (txn.hasLevel(FeatureLevels.RESTORED_RESERVATIONS)
                    && (!before.nodes().iterator().hasNext()
                            || over(txn, reservation).isPresent())) {
                continue;
            }
            Optional<Rejected> problem = unknownNode(txn.state(), reservation)
                    .or(() -> over(txn, reservation))
                    .map(Outcome::getRejected);
            if (problem.isPresent()) {
                return problem.map(found -> rejected(found.getCode(), reservation.getName(), found.getMessage()));
            }
        }
        return tooLarge(List.copyOf(in(txn.state()).values()));
    }

    static Optional<Outcome> unknownNode(ClusterState state, AdvanceReservation reservation) {
        return reservation.getNodesList().stream()
                .filter(node -> state.node(node).isEmpty())
                .findFirst()
                .map(node -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_NOT_FOUND, "node", node, "one that ssctl node list shows"));
    }

    static Optional<Outcome> over(StateTransaction txn, AdvanceReservation reservation) {
        return reservation.getRepeat() == Recurrence.RECURRENCE_UNSPECIFIED
                        && reservation.getStartMillis() + reservation.getDurationMillis() <= txn.timestampMillis()
                ? Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                        "start: the window is over (expected: one that ends in the future)"))
                : Optional.empty();
    }

    static Optional<Outcome> tooLarge(List<AdvanceReservation> all) {
        long bytes =
                all.stream().mapToLong(AdvanceReservation::getSerializedSize).sum();
        return all.size() <= SchedulingLimits.RESERVATIONS_MAX && bytes <= SchedulingLimits.RESERVATIONS_BYTES_MAX
                ? Optional.empty()
                : Optional.of(Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "reservations: " + all.size() + " with " + bytes + " bytes (expected: at most "
                                + SchedulingLimits.RESERVATIONS_MAX + " with " + SchedulingLimits.RESERVATIONS_BYTES_MAX
                                + "; delete some first)"));
    }
}
