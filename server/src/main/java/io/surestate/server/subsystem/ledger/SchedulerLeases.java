package io.surestate.server.subsystem.ledger;

import io.surestate.api.Names;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.RenewLeaseRequest;
import io.surestate.api.v1.RenewLeaseResponse;
import io.surestate.server.controller.Controller;
import io.surestate.server.error.Refused;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Which copy of each external scheduler is active. Only the leader's memory has that, so a new leader learns it from the copies.
 * Thread-safe.
 */
final class SchedulerLeases implements Controller {
    private static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(LedgerLimits.SCHEDULER_LEASE_MILLIS);

    /** Claims of turns outlast a lease by this much, so that a copy that takes over keeps the reservations of its jobs. */
    private static final long CLAIM_NANOS = LEASE_NANOS + TimeUnit.SECONDS.toNanos(2);

    private record Key(String tenant, String scheduler) {}

    private record Lease(String principal, String holder, long renewedNanos) {
        boolean isOf(Identity caller, String copy) {
            return principal.equals(caller.getPrincipal()) && holder.equals(copy);
        }
    }

    private final LongSupplier nanos;
    private final Map<Key, Lease> leases = new HashMap<>();
    private boolean leading;
    private long begunNanos;

    SchedulerLeases(LongSupplier nanos) {
        this.nanos = nanos;
    }

    @Override
    public synchronized void begin(long term) {
        leading = true;
        begunNanos = nanos.getAsLong();
    }

    @Override
    public void poll() {
        // Leases expire when somebody asks.
    }

    @Override
    public synchronized void end() {
        leading = false;
        leases.clear();
    }

    synchronized RenewLeaseResponse renew(Identity caller, RenewLeaseRequest request) {
        if (!leading) {
            throw Refused.of(ErrorCode.ERROR_CODE_UNAVAILABLE, "leader: not ready (expected: it is soon; try again)");
        }
        long now = nanos.getAsLong();
        leases.values().removeIf(lease -> now - lease.renewedNanos() >= CLAIM_NANOS);
        Key key = new Key(caller.getTenant(), request.getScheduler());
        Lease held = renewedWithin(LEASE_NANOS, key).orElse(null);
        boolean granted = held == null
                ? request.getActive() || now - begunNanos >= LEASE_NANOS
                : held.isOf(caller, request.getHolder());
        if (granted) {
            if (held == null) {
                requireRoom(caller.getPrincipal());
            }
            held = new Lease(caller.getPrincipal(), request.getHolder(), now);
            leases.put(key, held);
        }
        return RenewLeaseResponse.newBuilder()
                .setGranted(granted)
                .setHolder(held == null ? "" : held.holder())
                .setLeaseMillis(LedgerLimits.SCHEDULER_LEASE_MILLIS)
                .build();
    }

    /** Returns a refusal for a copy that does not have the lease. */
    synchronized Optional<Refused> refusal(Identity caller, String scheduler, String holder) {
        boolean holds = renewedWithin(LEASE_NANOS, new Key(caller.getTenant(), scheduler))
                .filter(lease -> lease.isOf(caller, holder))
                .isPresent();
        return holds
                ? Optional.empty()
                : Optional.of(Refused.of(
                        ErrorCode.ERROR_CODE_STALE_EPOCH,
                        Names.message("holder", holder, "the copy that has the lease of scheduler " + scheduler)));
    }

    /** Returns whether this principal's scheduler of this name may place the tenant's jobs. A new leader assumes that at first. */
    synchronized boolean serves(String scheduler, String tenant, String principal) {
        return !leading
                || nanos.getAsLong() - begunNanos < CLAIM_NANOS
                || Stream.of("", tenant)
                        .flatMap(bound -> renewedWithin(CLAIM_NANOS, new Key(bound, scheduler)).stream())
                        .anyMatch(lease -> lease.principal().equals(principal));
    }

    private Optional<Lease> renewedWithin(long ageNanos, Key key) {
        return Optional.ofNullable(leases.get(key))
                .filter(lease -> nanos.getAsLong() - lease.renewedNanos() < ageNanos);
    }

    private void requireRoom(String principal) {
        long held = leases.values().stream()
                .filter(lease ->
                        lease.principal().equals(principal) && nanos.getAsLong() - lease.renewedNanos() < LEASE_NANOS)
                .count();
        if (held >= LedgerLimits.SCHEDULER_LEASES_PER_PRINCIPAL_MAX) {
            throw Refused.exhausted("schedulers of " + principal + ": " + held + " are active (expected: fewer)");
        }
    }
}
