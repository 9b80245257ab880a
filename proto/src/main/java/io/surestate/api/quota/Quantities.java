package io.surestate.api.quota;

import io.surestate.api.Quotas;
import java.math.BigInteger;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Amounts by the resource names of quotas: bytes of memory, thousandths of cores and devices. A device counts under its
 * kind and under each of its classes. Exact at any size, so that usage returns to zero. Immutable.
 *
 * @param amounts without zeros
 */
public record Quantities(SortedMap<String, BigInteger> amounts) {
    public static final Quantities ZERO = new Quantities(Collections.emptySortedMap());

    private static final BigInteger LONG_MAX = BigInteger.valueOf(Long.MAX_VALUE);

    public static Quantities of(Map<String, Long> amounts) {
        TreeMap<String, BigInteger> exact = new TreeMap<>();
        amounts.forEach((resource, amount) -> {
            if (amount != 0) {
                exact.put(resource, BigInteger.valueOf(amount));
            }
        });
        return new Quantities(exact);
    }

    public static Quantities of(String resource, long amount) {
        return of(Collections.singletonMap(resource, amount));
    }

    public Set<String> resources() {
        return Collections.unmodifiableSet(amounts.keySet());
    }

    public BigInteger get(String resource) {
        return amounts.getOrDefault(resource, BigInteger.ZERO);
    }

    /** Returns an amount, clamped to the range from 0 to {@link Long#MAX_VALUE}. */
    public long clamped(String resource) {
        return get(resource).max(BigInteger.ZERO).min(LONG_MAX).longValue();
    }

    public boolean isZero() {
        return amounts.isEmpty();
    }

    public Quantities plus(Quantities other) {
        if (isZero() || other.isZero()) {
            return isZero() ? other : this;
        }
        TreeMap<String, BigInteger> sum = new TreeMap<>(amounts);
        other.amounts.forEach((resource, amount) -> sum.merge(resource, amount, BigInteger::add));
        sum.values().removeIf(amount -> amount.signum() == 0);
        return new Quantities(sum);
    }

    public Quantities minus(Quantities other) {
        return plus(other.times(-1));
    }

    public Quantities times(long factor) {
        if (factor == 0 || factor == 1) {
            return factor == 0 ? ZERO : this;
        }
        TreeMap<String, BigInteger> product = new TreeMap<>(amounts);
        product.replaceAll((resource, amount) -> amount.multiply(BigInteger.valueOf(factor)));
        return new Quantities(product);
    }

    /** Returns the first resource of which a request would take this usage beyond its maximum. Only what it adds counts. */
    public Optional<String> exceededBy(Quantities request, Map<String, Long> max) {
        for (Map.Entry<String, BigInteger> more : request.amounts.entrySet()) {
            Long limit = max.get(more.getKey());
            if (limit != null
                    && more.getValue().signum() > 0
                    && get(more.getKey()).add(more.getValue()).compareTo(BigInteger.valueOf(limit)) > 0) {
                return Optional.of(more.getKey());
            }
        }
        return Optional.empty();
    }

    /** Returns the total of all devices, each counted once. */
    public BigInteger devices() {
        return Quotas.DEVICE_KINDS.stream().map(this::get).reduce(BigInteger.ZERO, BigInteger::add);
    }

    /** Returns the greatest fraction of any resource of the whole. */
    public double dominantShareOf(Quantities whole) {
        double share = 0;
        for (Map.Entry<String, BigInteger> total : whole.amounts.entrySet()) {
            share = Math.max(
                    share, get(total.getKey()).doubleValue() / total.getValue().doubleValue());
        }
        return share;
    }
}
