package io.surestate.api.node;

import io.surestate.api.Roles;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.ClosureKind;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.ReplacedCordon;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the closures that a node's only cordon stands for below feature level 14. Apply uses it when the level rises. */
public final class SingleCordon {
    private static final Pattern MAINTENANCE = Pattern.compile("maintenance ([a-z0-9-]+).*", Pattern.DOTALL);
    private static final Pattern KUBERNETES =
            Pattern.compile("(drained in Kubernetes)(?:; was cordoned: (.*))?", Pattern.DOTALL);

    private SingleCordon() {}

    static List<Closure> closures(Cordon cordon) {
        Closure.Builder closure = Closure.newBuilder()
                .setPrincipal(cordon.getPrincipal())
                .setReason(cordon.getReason())
                .setSinceMillis(cordon.getSinceMillis())
                .setDrain(cordon.getDrain())
                .setDeadlineMillis(cordon.getDeadlineMillis());
        if (cordon.getAutomatic() || cordon.getPool()) {
            return List.of(
                    closure.setKind(cordon.getPool() ? ClosureKind.CLOSURE_KIND_POOL : ClosureKind.CLOSURE_KIND_HEALTH)
                            .build());
        }
        if (cordon.getMaintenance().isEmpty()) {
            return ofOperator(closure);
        }
        List<Closure> closures = new ArrayList<>(cordon.hasReplaced() ? closures(restored(cordon)) : List.of());
        closures.add(closure.setKind(ClosureKind.CLOSURE_KIND_MAINTENANCE)
                .setOwner(cordon.getMaintenance())
                .build());
        return List.copyOf(closures);
    }

    /** Only the text tells an operator's cordon from one that a maintenance or a pool has left, or from a drain in Kubernetes. */
    private static List<Closure> ofOperator(Closure.Builder closure) {
        if (closure.getPrincipal().equals(Roles.LEADER)) {
            Matcher maintenance = MAINTENANCE.matcher(closure.getReason());
            closure.setHandedOver(true).setKind(ClosureKind.CLOSURE_KIND_POOL);
            if (maintenance.matches()) {
                closure.setKind(ClosureKind.CLOSURE_KIND_MAINTENANCE).setOwner(maintenance.group(1));
            }
            return List.of(closure.build());
        }
        Closure byName = closure.setKind(ClosureKind.CLOSURE_KIND_OPERATOR).build();
        Matcher kubernetes = KUBERNETES.matcher(closure.getReason());
        if (!closure.getDrain() || !kubernetes.matches()) {
            return List.of(byName);
        }
        Closure drain = closure.setOwner(Closures.KUBERNETES)
                .setReason(kubernetes.group(1))
                .build();
        return kubernetes.group(2) == null
                ? List.of(drain)
                : List.of(
                        byName.toBuilder()
                                .clearDrain()
                                .setReason(kubernetes.group(2))
                                .build(),
                        drain);
    }

    /** Returns the cordon that the drain of a maintenance has replaced. */
    public static Cordon restored(Cordon cordon) {
        ReplacedCordon saved = cordon.getReplaced();
        return Cordon.newBuilder()
                .setPrincipal(saved.getPrincipal())
                .setReason(saved.getReason())
                .setSinceMillis(cordon.getSinceMillis())
                .setDrain(saved.getDrain())
                .setDeadlineMillis(saved.getDeadlineMillis())
                .build();
    }
}
