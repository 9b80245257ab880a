package io.surestate.statemachine.ledger;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.LinkShare;
import io.surestate.api.v1.NicShare;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.StorageShare;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.Amounts;
import io.surestate.statemachine.state.value.ConsumableAmounts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.function.ToLongFunction;

/** Validates a claim's form: resources are unique, sorted, in valid amounts and present on the node. */
final class ClaimForm {
    private static final String SHARE = "1 to " + Amounts.WHOLE_MILLI + " thousandths";

    private final Conflicts conflicts;

    ClaimForm(Conflicts conflicts) {
        this.conflicts = conflicts;
    }

    /** Adds the first conflict; returns true if there is none. */
    boolean check(Placement placement, NodeEntry node) {
        Claim claim = placement.getClaim();
        return ascending(placement, claim) && amounts(placement, claim) && exists(placement, claim, node);
    }

    private boolean ascending(Placement placement, Claim claim) {
        boolean cores = ascends(claim.getCoresCount(), (a, b) -> order(claim.getCores(a), claim.getCores(b)));
        boolean devices = ascends(claim.getDevicesCount(), (a, b) -> order(claim.getDevices(a), claim.getDevices(b)));
        boolean nics = ascends(
                claim.getNicsCount(),
                (a, b) -> claim.getNics(a).getNic().compareTo(claim.getNics(b).getNic()));
        boolean links = ascends(claim.getLinksCount(), (a, b) -> order(claim.getLinks(a), claim.getLinks(b)));
        boolean storage = ascends(
                claim.getStorageCount(),
                (a, b) -> claim.getStorage(a)
                        .getStorage()
                        .compareTo(claim.getStorage(b).getStorage()));
        boolean consumables = ascends(claim.getCountablesList()) && ascends(claim.getClusterCountablesList());
        return ordered(placement, "cores", cores)
                && ordered(placement, "devices", devices)
                && ordered(placement, "nics", nics)
                && ordered(placement, "links", links)
                && ordered(placement, "storage", storage)
                && ordered(placement, "countables", consumables);
    }

    private static boolean ascends(List<Countable> consumables) {
        return ascends(
                consumables.size(),
                (a, b) -> consumables
                        .get(a)
                        .getName()
                        .compareTo(consumables.get(b).getName()));
    }

    private boolean ordered(Placement placement, String what, boolean ascends) {
        return ascends || conflicts.rejectClaim(placement, what, "not ascending", "each once, in ascending order");
    }

    private static int order(CoreShare one, CoreShare other) {
        return Integer.compare(one.getCoreId(), other.getCoreId());
    }

    private static int order(DeviceShare one, DeviceShare other) {
        return Integer.compare(one.getOrdinal(), other.getOrdinal());
    }

    private static int order(LinkShare one, LinkShare other) {
        int byFirst = Integer.compare(one.getFromOrdinal(), other.getFromOrdinal());
        return byFirst != 0 ? byFirst : Integer.compare(one.getToOrdinal(), other.getToOrdinal());
    }

    /** @param order of the elements at two positions */
    private static boolean ascends(int count, IntBinaryOperator order) {
        for (int i = 1; i < count; i++) {
            if (order.applyAsInt(i - 1, i) >= 0) {
                return false;
            }
        }
        return true;
    }

    private boolean amounts(Placement placement, Claim claim) {
        for (CoreShare core : claim.getCoresList()) {
            if (!isShare(core.getMilli())) {
                return conflicts.rejectClaim(
                        placement, "core " + core.getCoreId(), Integer.toString(core.getMilli()), SHARE);
            }
        }
        for (DeviceShare device : claim.getDevicesList()) {
            if (!isShare(device.getMilli())) {
                return conflicts.rejectClaim(
                        placement, "device " + device.getOrdinal(), Integer.toString(device.getMilli()), SHARE);
            }
        }
        if (claim.getMemoryBytes() < 0) {
            return conflicts.rejectClaim(placement, "memory", Long.toString(claim.getMemoryBytes()), "0 or more bytes");
        }
        return positive(placement, claim.getNicsList(), NicShare::getBitsPerSecond)
                && positive(placement, claim.getLinksList(), LinkShare::getBitsPerSecond)
                && positive(placement, claim.getStorageList(), StorageShare::getBytes)
                && positive(placement, claim.getCountablesList(), Countable::getAmount)
                && positive(placement, claim.getClusterCountablesList(), Countable::getAmount);
    }

    private <T> boolean positive(Placement placement, List<T> shares, ToLongFunction<T> amountOf) {
        for (T share : shares) {
            long amount = amountOf.applyAsLong(share);
            if (amount <= 0) {
                return conflicts.rejectClaim(placement, "amount", Long.toString(amount), "1 or more");
            }
        }
        return true;
    }

    private static boolean isShare(int milli) {
        return milli >= 1 && milli <= Amounts.WHOLE_MILLI;
    }

    private boolean exists(Placement placement, Claim claim, NodeEntry node) {
        Amounts has = node.capacity();
        List<String> missing = new ArrayList<>();
        for (CoreShare core : claim.getCoresList()) {
            if (!has.cores().has(core.getCoreId())) {
                missing.add("core " + core.getCoreId());
            }
        }
        for (DeviceShare device : claim.getDevicesList()) {
            if (!has.devices().has(device.getOrdinal())) {
                missing.add("device " + device.getOrdinal());
            }
        }
        for (String name : ConsumableAmounts.of(claim).names()) {
            if (!has.named().names().contains(name)) {
                missing.add(name);
            }
        }
        return missing.isEmpty()
                || conflicts.rejectClaim(placement, missing.get(0), "claimed", "one that the node has");
    }
}
