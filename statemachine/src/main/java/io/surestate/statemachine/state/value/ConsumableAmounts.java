package io.surestate.statemachine.state.value;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Link;
import io.surestate.api.v1.LinkShare;
import io.surestate.api.v1.Nic;
import io.surestate.api.v1.NicShare;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Storage;
import io.surestate.api.v1.StorageShare;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pcollections.TreePMap;

/**
 * Amounts by name: bit/s of {@code nic eth0} and {@code link 0-1}, bytes of {@code storage nvme0}, and consumable resources under their own names, which
 * have no blanks. Immutable; absent = 0.
 *
 * @param byName no zero values
 */
public record ConsumableAmounts(TreePMap<String, Long> byName) {
    public static final ConsumableAmounts NONE = new ConsumableAmounts(TreePMap.empty());

    /** A node's capacity. */
    static ConsumableAmounts capacity(NodeSpec spec) {
        ConsumableAmounts all = NONE;
        for (Nic nic : spec.getNicsList()) {
            all = all.plus(nicName(nic.getName()), nic.getBitsPerSecond());
        }
        for (Link link : spec.getLinksList()) {
            all = all.plus(linkName(link.getFromOrdinal(), link.getToOrdinal()), link.getBitsPerSecond());
        }
        for (Storage storage : spec.getStorageList()) {
            all = all.plus(storageName(storage.getName()), storage.getCapacityBytes());
        }
        return all.plus(of(spec.getCountablesList()));
    }

    /** What a claim takes. */
    public static ConsumableAmounts of(Claim claim) {
        ConsumableAmounts all = NONE;
        for (NicShare nic : claim.getNicsList()) {
            all = all.plus(nicName(nic.getNic()), nic.getBitsPerSecond());
        }
        for (LinkShare link : claim.getLinksList()) {
            all = all.plus(linkName(link.getFromOrdinal(), link.getToOrdinal()), link.getBitsPerSecond());
        }
        for (StorageShare storage : claim.getStorageList()) {
            all = all.plus(storageName(storage.getStorage()), storage.getBytes());
        }
        return all.plus(of(claim.getCountablesList()));
    }

    public static ConsumableAmounts of(List<Countable> consumables) {
        ConsumableAmounts all = NONE;
        for (Countable consumable : consumables) {
            all = all.plus(consumable.getName(), consumable.getAmount());
        }
        return all;
    }

    public static String nicName(String nic) {
        return "nic " + nic;
    }

    public static String storageName(String storage) {
        return "storage " + storage;
    }

    /** The same link whichever end is named first. */
    public static String linkName(int one, int other) {
        return "link " + Math.min(one, other) + "-" + Math.max(one, other);
    }

    public long of(String name) {
        return byName.getOrDefault(name, 0L);
    }

    public Set<String> names() {
        return byName.keySet();
    }

    ConsumableAmounts plus(ConsumableAmounts other) {
        if (other.byName.isEmpty()) {
            return this;
        }
        ConsumableAmounts sum = this;
        for (Map.Entry<String, Long> entry : other.byName.entrySet()) {
            sum = sum.plus(entry.getKey(), entry.getValue());
        }
        return sum;
    }

    ConsumableAmounts minus(ConsumableAmounts other) {
        if (other.byName.isEmpty()) {
            return this;
        }
        ConsumableAmounts rest = this;
        for (Map.Entry<String, Long> entry : other.byName.entrySet()) {
            rest = rest.plus(entry.getKey(), -entry.getValue());
        }
        return rest;
    }

    /** Subtracts the allocated amounts, clamping at 0. */
    ConsumableAmounts leftAfter(ConsumableAmounts held) {
        if (byName.isEmpty() || held.byName.isEmpty()) {
            return this;
        }
        ConsumableAmounts left = NONE;
        for (Map.Entry<String, Long> entry : byName.entrySet()) {
            left = left.plus(entry.getKey(), Math.max(0, entry.getValue() - held.of(entry.getKey())));
        }
        return left;
    }

    boolean covers(ConsumableAmounts other) {
        return other.byName.isEmpty()
                || other.byName.entrySet().stream().allMatch(entry -> of(entry.getKey()) >= entry.getValue());
    }

    private ConsumableAmounts plus(String name, long more) {
        long sum = Math.addExact(of(name), more);
        Invariants.check(sum >= 0, "%s never below 0: %d", name, sum);
        return new ConsumableAmounts(sum == 0 ? byName.minus(name) : byName.plus(name, sum));
    }
}
