package io.surestate.scheduler.capacity;

import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.api.v1.Countable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Tracks the free amounts of a node's NICs, storage and consumable resources. Not thread-safe. */
final class NodeConsumables {
    private static final Comparator<Consumable> ORDER =
            Comparator.comparing(Consumable::kind).thenComparing(Consumable::name);

    private final List<Consumable> described;
    private final long[] free;

    /** Takes the consumables in any order. Names must be distinct within a kind. */
    NodeConsumables(List<Consumable> named) {
        described = named.isEmpty() ? List.of() : named.stream().sorted(ORDER).toList();
        free = new long[described.size()];
        Arrays.setAll(free, at -> described.get(at).free());
    }

    Consumable at(int position) {
        return described.get(position);
    }

    /** Returns the position of a resource that the node has. */
    int position(Consumable.Kind kind, String name) {
        for (int at = 0; at < free.length; at++) {
            if (described.get(at).kind() == kind && described.get(at).name().equals(name)) {
                return at;
            }
        }
        throw new IllegalArgumentException(Names.message(kind.name(), name, "one that the node has"));
    }

    boolean fits(ExtendedRequirements request) {
        return request.takesNothing()
                || (request.networkBits() <= sum(Consumable.Kind.NIC)
                        && (request.storageBytes() == 0
                                || tightest(Consumable.Kind.STORAGE, request.storageBytes()) >= 0)
                        && request.consumables().stream().allMatch(this::has));
    }

    /** Returns an upper bound on how many times the request fits. */
    long times(ExtendedRequirements request) {
        long times = Long.MAX_VALUE;
        if (request.networkBits() > 0) {
            times = sum(Consumable.Kind.NIC) / request.networkBits();
        }
        if (request.storageBytes() > 0) {
            times = Math.min(times, pieces(request.storageBytes()));
        }
        for (Countable consumable : request.consumables()) {
            times = Math.min(times, freeOf(consumable.getName()) / consumable.getAmount());
        }
        return times;
    }

    /**
     * Describes what is missing for this many tasks, such as {@code 40Gbps of network}. The list is empty if nothing
     * is.
     */
    List<String> missing(ExtendedRequirements request, long tasks) {
        List<String> missing = new ArrayList<>();
        if (request.networkBits() > 0 && sum(Consumable.Kind.NIC) / request.networkBits() < tasks) {
            missing.add(Words.bitRate(tasks * request.networkBits() - sum(Consumable.Kind.NIC)) + " of network");
        }
        if (request.storageBytes() > 0 && pieces(request.storageBytes()) < tasks) {
            missing.add(Words.bytes(missingStorage(request.storageBytes(), tasks)) + " of storage");
        }
        for (Countable consumable : request.consumables()) {
            if (freeOf(consumable.getName()) / consumable.getAmount() < tasks) {
                missing.add(tasks * consumable.getAmount() - freeOf(consumable.getName()) + " " + consumable.getName());
            }
        }
        return missing;
    }

    /** Returns the fewest bytes that the disks together lack for this many tasks, each of which needs its storage on one disk. */
    private long missingStorage(long storageBytes, long tasks) {
        long unplaced = tasks - pieces(storageBytes);
        return IntStream.range(0, free.length)
                .filter(at -> described.get(at).kind() == Consumable.Kind.STORAGE)
                .mapToLong(at -> -(free[at] % storageBytes))
                .sorted()
                .limit(unplaced)
                .reduce(unplaced * storageBytes, Long::sum);
    }

    private long pieces(long storageBytes) {
        long pieces = 0;
        for (int at = 0; at < free.length; at++) {
            pieces += described.get(at).kind() == Consumable.Kind.STORAGE ? free[at] / storageBytes : 0;
        }
        return pieces;
    }

    private boolean has(Countable requested) {
        return freeOf(requested.getName()) >= requested.getAmount();
    }

    private long freeOf(String consumable) {
        for (int at = 0; at < free.length; at++) {
            if (described.get(at).kind() == Consumable.Kind.GENERIC
                    && described.get(at).name().equals(consumable)) {
                return free[at];
            }
        }
        return 0;
    }

    private long sum(Consumable.Kind kind) {
        long sum = 0;
        for (int at = 0; at < free.length; at++) {
            sum += described.get(at).kind() == kind ? free[at] : 0;
        }
        return sum;
    }

    int count() {
        return free.length;
    }

    /** Returns whether the resource is a NIC with this much free. */
    boolean isNicWith(int at, long bits) {
        return described.get(at).kind() == Consumable.Kind.NIC && free[at] >= bits;
    }

    private int tightest(Consumable.Kind kind, long amount) {
        return tightest(kind, amount, any -> true);
    }

    /** Returns the best-fitting allowed resource of that kind, or -1. */
    private int tightest(Consumable.Kind kind, long amount, IntPredicate allowed) {
        int best = -1;
        for (int at = 0; at < free.length; at++) {
            boolean enough = described.get(at).kind() == kind && free[at] >= amount && allowed.test(at);
            if (enough && (best < 0 || free[at] < free[best])) {
                best = at;
            }
        }
        return best;
    }

    /**
     * Chooses the shares for a request that {@link #fits}. It does not take them.
     *
     * @param near selects the NICs that are preferred
     */
    List<ConsumableShare> choose(ExtendedRequirements request, IntPredicate near) {
        if (request.takesNothing()) {
            return List.of();
        }
        List<ConsumableShare> shares = new ArrayList<>();
        if (request.networkBits() > 0) {
            network(request.networkBits(), near, shares);
        }
        if (request.storageBytes() > 0) {
            shares.add(new ConsumableShare(
                    tightest(Consumable.Kind.STORAGE, request.storageBytes()), request.storageBytes()));
        }
        for (Countable consumable : request.consumables()) {
            shares.add(new ConsumableShare(
                    position(Consumable.Kind.GENERIC, consumable.getName()), consumable.getAmount()));
        }
        return List.copyOf(shares);
    }

    private void network(long bits, IntPredicate near, List<ConsumableShare> shares) {
        int nearest = tightest(Consumable.Kind.NIC, bits, near);
        int one = nearest >= 0 ? nearest : tightest(Consumable.Kind.NIC, bits);
        if (one >= 0) {
            shares.add(new ConsumableShare(one, bits));
            return;
        }
        long left = bits;
        for (int at = 0; at < free.length && left > 0; at++) {
            if (described.get(at).kind() == Consumable.Kind.NIC && free[at] > 0) {
                shares.add(new ConsumableShare(at, Math.min(left, free[at])));
                left -= Math.min(left, free[at]);
            }
        }
    }

    /**
     * Takes the shares for a sign of -1, and releases them for 1. If a free amount would leave its range, it throws and
     * changes nothing.
     */
    void change(List<ConsumableShare> shares, int sign) {
        for (ConsumableShare share : shares) {
            long next = free[share.at()] + sign * share.amount();
            if (next < 0 || next > described.get(share.at()).capacity()) {
                throw new IllegalArgumentException(Names.message(
                        described.get(share.at()).name(),
                        Long.toString(share.amount()),
                        "free stays in 0-" + described.get(share.at()).capacity()));
            }
        }
        for (ConsumableShare share : shares) {
            free[share.at()] += sign * share.amount();
        }
    }

    boolean sameState(NodeConsumables that) {
        return Arrays.equals(free, that.free) && sameNames(that);
    }

    private boolean sameNames(NodeConsumables that) {
        for (int at = 0; at < free.length; at++) {
            Consumable one = described.get(at);
            Consumable other = that.described.get(at);
            if (one.kind() != other.kind() || !one.name().equals(other.name())) {
                return false;
            }
        }
        return true;
    }
}
