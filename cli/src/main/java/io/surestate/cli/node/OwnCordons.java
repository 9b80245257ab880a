package io.surestate.cli.node;

import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.Node;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the nodes of a domain that an operator has closed for faults of their own, which maintenance of the domain must not undo. Pure. */
final class OwnCordons {
    private OwnCordons() {}

    /** Returns the reason of each closed node that differs from most nodes of its innermost domain. */
    static Map<String, String> among(List<Node> members) {
        Map<String, String> own = new TreeMap<>();
        for (List<Node> domain : members.stream()
                .collect(Collectors.groupingBy(node -> node.getSpec().getDomainsList()))
                .values()) {
            Map<Optional<String>, Long> counts =
                    domain.stream().collect(Collectors.groupingBy(OwnCordons::reason, Collectors.counting()));
            long most = Collections.max(counts.values());
            domain.stream()
                    .filter(node -> counts.getOrDefault(reason(node), 0L) < most)
                    .forEach(node -> reason(node).ifPresent(reason -> own.put(node.getName(), reason)));
        }
        return own;
    }

    private static Optional<String> reason(Node node) {
        return Optional.of(node.getStatus().getCordon())
                .filter(cordon -> node.getStatus().hasCordon() && !cordon.getAutomatic() && !cordon.getPool())
                .map(Cordon::getReason);
    }
}
