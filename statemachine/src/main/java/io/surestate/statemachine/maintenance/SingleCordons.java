package io.surestate.statemachine.maintenance;

import io.surestate.api.Roles;
import io.surestate.api.node.DomainNames;
import io.surestate.api.node.SingleCordon;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.CordonOrBuilder;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.ReplacedCordon;
import io.surestate.log.v1.ChangedCordon;
import java.util.Optional;

/**
 * Changes the only cordon of a node for a rolling maintenance, below feature level 14. It replaces an operator's cordon only by a drain, and restores it afterwards. It
 * never touches that of a pool or of another maintenance.
 */
final class SingleCordons {
    private SingleCordons() {}

    /** Returns the cordon that the node has after the change. If it had none, the result has no time yet. */
    static Optional<Cordon> after(String maintenance, Node node, ChangedCordon change) {
        Optional<Cordon> present = Optional.of(node.getStatus().getCordon())
                .filter(any -> node.getStatus().hasCordon());
        Optional<Cordon> wanted = Optional.of(change.getCordon())
                .filter(any -> change.hasCordon())
                .map(cordon -> cordon.toBuilder()
                        .setPrincipal(Roles.LEADER)
                        .setSinceMillis(node.getStatus().getCordon().getSinceMillis())
                        .build());
        if (!DomainNames.takesCordon(node)) {
            return present;
        }
        if (present.isEmpty() || present.get().getAutomatic()) {
            return wanted.or(() -> present);
        }
        Cordon old = present.get();
        Optional<Cordon.Builder> drain = wanted.filter(Cordon::getDrain).map(Cordon::toBuilder);
        if (old.getMaintenance().equals(maintenance)) {
            return old.hasReplaced()
                    ? drain.map(next -> next.setReplaced(old.getReplaced()).build())
                            .or(() -> Optional.of(SingleCordon.restored(old)))
                    : wanted;
        }
        return drain.filter(next -> !old.getPool() && old.getMaintenance().isEmpty() && isStricter(next, old))
                .map(next -> next.setReplaced(saved(old)).build())
                .or(() -> present);
    }

    private static boolean isStricter(CordonOrBuilder drain, Cordon other) {
        long deadline = drain.getDeadlineMillis();
        return !other.getDrain()
                || (deadline != 0 && (other.getDeadlineMillis() == 0 || deadline < other.getDeadlineMillis()));
    }

    private static ReplacedCordon saved(Cordon cordon) {
        return ReplacedCordon.newBuilder()
                .setPrincipal(cordon.getPrincipal())
                .setReason(cordon.getReason())
                .setDrain(cordon.getDrain())
                .setDeadlineMillis(cordon.getDeadlineMillis())
                .build();
    }
}
