package io.surestate.scheduler.tenant;

import io.surestate.api.Quotas;
import io.surestate.api.v1.Device;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Sums amounts times milliseconds by {@link QuotaAccounts#share share} and resource. Usage fades at the end of each half hour, which is
 * the resolution of the ledger's sums, so those give the same result as the allocations from which they were made. A resource is one of
 * a quota, or a {@link #model model} of devices. Times are timestamps. Not thread-safe.
 */
public final class DecayedUsage {
    private static final long STEP_MILLIS = Duration.ofMinutes(30).toMillis();
    private static final String MODEL = "model ";

    private final Map<String, Map<String, Sum>> byShare = new TreeMap<>();
    private long halfLife;

    /** The usage is what is held times {@link #window}, plus a remainder that has faded up to a step. */
    private record Sum(double held, double remainder, long step) {}

    public DecayedUsage(long halfLife) {
        this.halfLife = halfLife;
    }

    /** Returns the resource for the devices that the ledger's sums list under this name. */
    public static String model(String summedAs) {
        return MODEL + summedAs;
    }

    /** Returns the name under which the ledger's sums list a device. */
    public static String summedAs(Device device) {
        return (device.getModel() + " " + device.getPartition()).strip();
    }

    public static boolean isModel(String resource) {
        return resource.startsWith(MODEL);
    }

    public DecayedUsage copy() {
        DecayedUsage copy = new DecayedUsage(halfLife);
        byShare.forEach((share, sums) -> copy.byShare.put(share, new LinkedHashMap<>(sums)));
        return copy;
    }

    public long halfLife() {
        return halfLife;
    }

    public void setHalfLife(long changed) {
        halfLife = changed;
    }

    public Set<String> shares() {
        return Collections.unmodifiableSet(byShare.keySet());
    }

    /** Adds amounts that were held between two moments. */
    public void add(String share, Map<String, ? extends Number> amounts, long from, long to) {
        add(share, amounts, 0, window(to) - window(from) * kept(step(from), step(to)), step(to));
    }

    /** Adds amounts that are held since a moment, or with the sign -1 takes that back. */
    public void hold(String share, Map<String, ? extends Number> amounts, long since, int sign) {
        add(share, amounts, sign, -sign * window(since), step(since));
    }

    private void add(String share, Map<String, ? extends Number> amounts, int held, double millis, long step) {
        Map<String, Sum> sums = byShare.computeIfAbsent(share, _ -> new LinkedHashMap<>());
        amounts.forEach((resource, amount) -> sums.merge(
                resource, new Sum(held * amount.doubleValue(), millis * amount.doubleValue(), step), this::plus));
    }

    private Sum plus(Sum one, Sum other) {
        long step = Math.max(one.step(), other.step());
        return new Sum(
                one.held() + other.held(),
                one.remainder() * kept(one.step(), step) + other.remainder() * kept(other.step(), step),
                step);
    }

    /** Returns what is left of a share's usage of each resource, in a new map. */
    public Map<String, Double> of(String share, long now) {
        Map<String, Double> usage = new LinkedHashMap<>();
        double window = window(now);
        byShare.getOrDefault(share, Collections.emptyMap())
                .forEach((resource, sum) -> usage.put(
                        resource, Math.max(0, sum.held() * window + sum.remainder() * kept(sum.step(), step(now)))));
        return usage;
    }

    /** Returns the seconds for which cores were held in such usage. */
    public static long cpuSeconds(Map<String, Double> usage) {
        return Math.round(usage.getOrDefault(Quotas.CPU, 0.0) / 1e6);
    }

    /** Returns the usage of an amount of 1 that has always been held. */
    public double window(long now) {
        double kept = kept(0, 1);
        return Math.floorMod(now, STEP_MILLIS) + STEP_MILLIS * kept / (1 - kept);
    }

    private static long step(long time) {
        return Math.floorDiv(time, STEP_MILLIS);
    }

    private double kept(long fromStep, long toStep) {
        return toStep <= fromStep ? 1 : StrictMath.pow(0.5, (double) (toStep - fromStep) * STEP_MILLIS / halfLife);
    }
}
