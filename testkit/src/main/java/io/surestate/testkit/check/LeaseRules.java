package io.surestate.testkit.check;

import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * No device is under two live leases, as their holders see them: a holder trusts a reply from the time at which it asked, by its own
 * clock. A later lease on a device has a greater fencing token. Only the fence of a node may end a lease early. Not thread-safe.
 */
public final class LeaseRules {
    private final Map<String, Lease> latestByDevice = new HashMap<>();

    /** These are the holds that their holder has given up, or that a fence has ended. */
    private final Set<String> abandoned = new HashSet<>();

    private long greatestToken;

    /** A holder relies on this until a time of the simulation. */
    public record Lease(String hold, String device, long fencingToken, long untilMillis) {}

    /** Checks the next entry. */
    public Optional<String> add(AppliedEntry entry) {
        boolean fences = entry.changes().stream()
                .anyMatch(change -> change instanceof Change.NodePut put
                        && put.node().getStatus().getFencedMillis() != 0);
        for (Change change : entry.changes()) {
            if (change instanceof Change.HoldPut put) {
                Hold hold = put.hold();
                if (hold.getState() == HoldState.HOLD_STATE_STANDING) {
                    if (hold.getFencingToken() <= greatestToken) {
                        return Optional.of("hold " + hold.getId() + " has fencing token " + hold.getFencingToken()
                                + " after " + greatestToken);
                    }
                    greatestToken = hold.getFencingToken();
                } else if (fences && hold.getState() == HoldState.HOLD_STATE_RELEASED) {
                    abandoned.add(hold.getId());
                }
            }
        }
        return Optional.empty();
    }

    /** Notes that a holder has stopped using a lease. */
    public void givenUp(String hold) {
        abandoned.add(hold);
    }

    /** Checks a lease whose grant or renewal has just reached its holder. */
    public Optional<String> granted(Lease lease, long nowMillis) {
        if (!isLive(lease, nowMillis)) {
            return Optional.empty();
        }
        Lease before = latestByDevice.put(lease.device(), lease);
        if (before == null) {
            return Optional.empty();
        }
        if (!before.hold().equals(lease.hold()) && isLive(before, nowMillis)) {
            return Optional.of("device " + lease.device() + " is under two live leases: " + before + " and " + lease);
        }
        return lease.fencingToken() > before.fencingToken()
                ? Optional.empty()
                : Optional.of(lease + " does not fence " + before);
    }

    private boolean isLive(Lease lease, long nowMillis) {
        return nowMillis < lease.untilMillis() && !abandoned.contains(lease.hold());
    }
}
