package io.surestate.statemachine.state;

import io.surestate.api.access.Portals;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.statemachine.state.value.HeapSize;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Outcomes of client requests, by key and by expiry, with their estimated heap. Immutable. */
public record RequestTable(
        TreePMap<RequestKey, RequestOutcome> byKey,
        TreePSet<Expiry> expiries,
        TreePMap<Owner, Count> perOwner,
        long bytes,
        long storedBytes) {
    private static final Comparator<RequestKey> KEY_ORDER = RequestTable::compare;

    static final RequestTable EMPTY =
            new RequestTable(TreePMap.empty(KEY_ORDER), TreePSet.empty(), TreePMap.empty(), 0, 0);

    /** When an outcome may be forgotten. */
    record Expiry(long millis, RequestKey key) implements Comparable<Expiry> {
        @Override
        public int compareTo(Expiry other) {
            int byTime = Long.compare(millis, other.millis);
            return byTime != 0 ? byTime : KEY_ORDER.compare(key, other.key);
        }
    }

    /** The tenant and principal that outcome limits apply to. */
    record Owner(String tenant, String principal) implements Comparable<Owner> {
        static Owner of(RequestKey key) {
            return new Owner(key.getTenant(), Portals.credentialHolder(key.getPrincipal()));
        }

        @Override
        public int compareTo(Owner other) {
            int byPrincipal = principal.compareTo(other.principal);
            return byPrincipal != 0 ? byPrincipal : tenant.compareTo(other.tenant);
        }
    }

    /** How much is kept for one owner: outcomes, and ids that are used without one. */
    record Count(int outcomes, int usedIds, long bytes, long storedBytes) {
        static final Count NONE = new Count(0, 0, 0, 0);

        Count plus(RequestOutcome outcome, int more, long size) {
            long total = bytes + more * size;
            long stored = storedBytes + more * OutcomeReferences.storedBytes(outcome);
            return outcome.hasOutcome()
                    ? new Count(outcomes + more, usedIds, total, stored)
                    : new Count(outcomes, usedIds + more, total, stored);
        }
    }

    /** Builds each tree once: a busy cluster has far more outcomes to load than anything else. */
    static RequestTable of(List<RequestOutcome> outcomes) {
        TreeMap<RequestKey, RequestOutcome> byKey = new TreeMap<>(KEY_ORDER);
        TreeSet<Expiry> expiries = new TreeSet<>();
        TreeMap<Owner, Count> perOwner = new TreeMap<>();
        long bytes = 0;
        for (RequestOutcome outcome : outcomes) {
            Owner owner = Owner.of(outcome.getKey());
            long size = HeapSize.of(outcome);
            byKey.put(outcome.getKey(), outcome);
            expiries.add(new Expiry(outcome.getExpiresMillis(), outcome.getKey()));
            perOwner.put(owner, perOwner.getOrDefault(owner, Count.NONE).plus(outcome, 1, size));
            bytes += size;
        }
        return new RequestTable(
                TreePMap.fromSortedMap(byKey),
                TreePSet.fromSortedSet(expiries),
                TreePMap.fromSortedMap(perOwner),
                bytes,
                perOwner.values().stream().mapToLong(Count::storedBytes).sum());
    }

    /** Not composed of {@link Comparator#comparing}, which is several times slower; each command compares about 100 keys. */
    private static int compare(RequestKey left, RequestKey right) {
        int order = left.getRequestId().compareTo(right.getRequestId());
        if (order == 0) {
            order = left.getPrincipal().compareTo(right.getPrincipal());
        }
        return order != 0 ? order : left.getTenant().compareTo(right.getTenant());
    }

    /** Returns what is known of a request. Of an outcome that is large or was loaded from the store, that is only a {@linkplain OutcomeReferences reference}. */
    public Optional<RequestOutcome> outcome(RequestKey key) {
        return Optional.ofNullable(byKey.get(key));
    }

    /** Returns how many outcomes are kept for the key's tenant and principal. */
    public int outcomesOfOwner(RequestKey key) {
        return countOf(key).outcomes();
    }

    /** Returns how many ids of acknowledged and sealed requests are remembered for the key's tenant and principal. */
    public int usedIdsOfOwner(RequestKey key) {
        return countOf(key).usedIds();
    }

    /** Returns the cluster time at which the next outcome may be forgotten, or empty if there is none. */
    public OptionalLong earliestExpiryMillis() {
        return expiries.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(expiries.first().millis());
    }

    /** Returns the keys of outcomes that expired at or before this cluster time, oldest first. */
    public List<RequestKey> expiredOutcomes(long timeMillis, int limit) {
        return expiries.stream()
                .takeWhile(expiry -> expiry.millis() <= timeMillis)
                .limit(limit)
                .map(Expiry::key)
                .toList();
    }

    /** Returns how many outcomes expired at or before this cluster time, without reading them. */
    public int expiredOutcomeCount(long timeMillis) {
        // The empty key sorts before every other.
        Expiry firstLater = new Expiry(timeMillis + 1, RequestKey.getDefaultInstance());
        return expiries.headSet(firstLater, false).size();
    }

    /** Returns the estimated heap of the outcomes and used ids of the key's tenant and principal. */
    public long outcomeBytesOfOwner(RequestKey key) {
        return countOf(key).bytes();
    }

    /** Returns the estimated heap of the outcomes and used ids of a principal, in all tenants. */
    public long outcomeBytesOf(String principal) {
        return countsOf(principal).mapToLong(Count::bytes).sum();
    }

    /** Returns a principal's part of the outcomes that are only in the database, in all tenants. */
    public long storedOutcomeBytesOf(String principal) {
        return countsOf(principal).mapToLong(Count::storedBytes).sum();
    }

    private Count countOf(RequestKey key) {
        return perOwner.getOrDefault(Owner.of(key), Count.NONE);
    }

    /** Returns the counts of a principal, one for each tenant. */
    private Stream<Count> countsOf(String principal) {
        String holder = Portals.credentialHolder(principal);
        return perOwner.subMap(new Owner("", holder), new Owner("", holder + '\0')).values().stream();
    }

    RequestTable with(RequestOutcome whole) {
        RequestOutcome outcome = OutcomeReferences.inHeap(whole);
        long stored = storedBytes + OutcomeReferences.storedBytes(outcome);
        RequestKey key = outcome.getKey();
        long size = HeapSize.of(outcome);
        Count count = countOf(key).plus(outcome, 1, size);
        TreePMap<RequestKey, RequestOutcome> more = byKey.plus(key, outcome);
        Expiry expiry = new Expiry(outcome.getExpiresMillis(), key);
        if (more.size() > byKey.size()) {
            return new RequestTable(
                    more, expiries.plus(expiry), perOwner.plus(Owner.of(key), count), bytes + size, stored);
        }
        RequestOutcome before = outcome(key).orElseThrow();
        long sizeBefore = HeapSize.of(before);
        return new RequestTable(
                more,
                before.getExpiresMillis() == expiry.millis
                        ? expiries
                        : expiries.minus(new Expiry(before.getExpiresMillis(), key))
                                .plus(expiry),
                perOwner.plus(Owner.of(key), count.plus(before, -1, sizeBefore)),
                bytes + size - sizeBefore,
                stored - OutcomeReferences.storedBytes(before));
    }

    RequestTable without(RequestKey key) {
        RequestOutcome gone = outcome(key).orElseThrow();
        long size = HeapSize.of(gone);
        Count left = countOf(key).plus(gone, -1, size);
        return new RequestTable(
                byKey.minus(key),
                expiries.minus(new Expiry(gone.getExpiresMillis(), key)),
                left.equals(Count.NONE) ? perOwner.minus(Owner.of(key)) : perOwner.plus(Owner.of(key), left),
                bytes - size,
                storedBytes - OutcomeReferences.storedBytes(gone));
    }
}
