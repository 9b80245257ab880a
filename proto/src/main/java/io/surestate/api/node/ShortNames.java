package io.surestate.api.node;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Domain;
import java.util.List;
import java.util.Map;

/**
 * Holds the names under which people see the topology domains of a cluster. {@link DomainNames} makes it, and accepts each of these
 * names. Immutable.
 */
public final class ShortNames {
    /** This instance knows no domain, so it leaves every name as it is. */
    public static final ShortNames NONE = new ShortNames(Map.of(), Map.of());

    private final Map<String, String> byId;
    private final Map<String, String> byPath;

    ShortNames(Map<String, String> byId, Map<String, String> byPath) {
        this.byId = Map.copyOf(byId);
        this.byPath = Map.copyOf(byPath);
    }

    /**
     * Returns the shortest name that stands for only the domain with this path. That is {@code r7} or, if other domains have that
     * name too, {@code rack=r7} or {@code hall=east/rack=r7}. An unknown path stands for itself.
     */
    public String of(String path) {
        return byPath.getOrDefault(path, path);
    }

    /** Does the same for the innermost of a node's domains. The result is empty if it has none. */
    public String of(List<Domain> path) {
        return of(DomainNames.text(path));
    }

    /** Replaces the id of each known NVLink domain in a text, such as a path or a reason, by its name. */
    public String in(String text) {
        return byId.isEmpty() ? text : Supernodes.replaceDiscovered(text, id -> byId.getOrDefault(id, id));
    }
}
