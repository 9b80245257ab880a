package io.surestate.api.node;

import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodeStatusOrBuilder;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads and changes the closures of a node. Each change also stores their summary, the cordon, which is all that schedulers read. Apply
 * uses these functions, so a change needs a feature level.
 */
public final class Closures {
    /** The operator for Kubernetes owns its drains under this name. */
    public static final String KUBERNETES = "kubernetes";

    /** Closures that are equal in this order replace each other. Those who ask for closures can have a cordon and a drain. */
    private static final Comparator<Closure> BY_OWNER = Comparator.comparingInt(Closure::getKindValue)
            .thenComparing(Closure::getOwner)
            .thenComparing(Closure::getHandedOver)
            .thenComparing(one -> isRequested(one) && one.getDrain());

    private static final Comparator<Closure> STRICTEST = Comparator.comparingLong(
                    (Closure one) -> one.getDeadlineMillis() == 0 ? Long.MAX_VALUE : one.getDeadlineMillis())
            .thenComparing(one -> !one.getDrain())
            .thenComparing(BY_OWNER);

    private Closures() {}

    /** Returns the closures of a node. Below feature level 14 they follow from its cordon. */
    public static List<Closure> of(NodeStatusOrBuilder status) {
        return status.hasCordon() && status.getClosuresCount() == 0
                ? SingleCordon.closures(status.getCordon())
                : status.getClosuresList();
    }

    /** Returns the kind of the closure that a request with this owner means. */
    public static ClosureKind kindOf(String owner) {
        return DomainNames.isDomain(owner) ? ClosureKind.CLOSURE_KIND_DOMAIN : ClosureKind.CLOSURE_KIND_OPERATOR;
    }

    /** Returns whether an operator or a program has asked for the closure. */
    public static boolean isRequested(Closure closure) {
        return closure.getKind() == kindOf(closure.getOwner());
    }

    /** Returns the drain, or else the cordon, that a request with this owner has made. */
    public static Optional<Closure> requestedBy(NodeStatusOrBuilder status, String owner, boolean drain) {
        return of(status).stream()
                .filter(one -> isRequested(one) && one.getOwner().equals(owner) && one.getDrain() == drain)
                .findFirst();
    }

    /** Returns the closure of this owner, unless it has been handed over. */
    public static Optional<Closure> find(NodeStatusOrBuilder status, ClosureKind kind, String owner) {
        return of(status).stream()
                .filter(one -> one.getKind() == kind && one.getOwner().equals(owner) && !one.getHandedOver())
                .findFirst();
    }

    /** Adds a closure, or replaces that of its owner and keeps its time. */
    public static void put(NodeStatus.Builder status, Closure.Builder closure, long timestampMillis) {
        Closure added = closure.setSinceMillis(Math.max(1, timestampMillis)).build();
        Predicate<Closure> replaced = one -> BY_OWNER.compare(one, added) == 0;
        of(status).stream().filter(replaced).forEach(old -> closure.setSinceMillis(old.getSinceMillis()));
        set(status, Stream.concat(of(status).stream().filter(replaced.negate()), Stream.of(closure.build())));
    }

    /** Removes the closure of this owner, if it has one. */
    public static void remove(NodeStatus.Builder status, ClosureKind kind, String owner) {
        find(status, kind, owner).ifPresent(closure -> removeIf(status, closure::equals));
    }

    public static void removeIf(NodeStatus.Builder status, Predicate<Closure> removed) {
        set(status, of(status).stream().filter(removed.negate()));
    }

    /** Replaces all closures. */
    public static void set(NodeStatus.Builder status, Stream<Closure> closures) {
        List<Closure> sorted = closures.sorted(BY_OWNER).toList();
        status.clearClosures().addAllClosures(sorted).clearCordon();
        if (!sorted.isEmpty()) {
            status.setCordon(summary(sorted));
        }
    }

    private static Cordon summary(List<Closure> sorted) {
        Closure strictest = Collections.min(sorted, STRICTEST);
        boolean byMaintenance =
                strictest.getKind() == ClosureKind.CLOSURE_KIND_MAINTENANCE && !strictest.getHandedOver();
        // The pool and the health come last in the order of kinds.
        ClosureKind first = sorted.get(0).getKind();
        return Cordon.newBuilder()
                .setPrincipal(strictest.getPrincipal())
                .setReason(strictest.getReason())
                .setSinceMillis(
                        sorted.stream().mapToLong(Closure::getSinceMillis).min().orElseThrow())
                .setDrain(strictest.getDrain())
                .setDeadlineMillis(strictest.getDeadlineMillis())
                .setAutomatic(first == ClosureKind.CLOSURE_KIND_HEALTH)
                .setPool(first == ClosureKind.CLOSURE_KIND_POOL
                        && sorted.stream().noneMatch(Closure::getHandedOver))
                .setMaintenance(byMaintenance ? strictest.getOwner() : "")
                .build();
    }
}
