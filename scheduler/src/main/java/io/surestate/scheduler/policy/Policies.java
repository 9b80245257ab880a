package io.surestate.scheduler.policy;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The policies that users can name. Immutable. */
public final class Policies {
    private final SortedMap<String, PolicyFactory> byName = new TreeMap<>();

    public Policies() {
        byName.put("random", (capacity, random) -> new RandomPolicy(random));
        byName.put("bestfit", (capacity, random) -> new BestFitPolicy());
        byName.put("dotprod", (capacity, random) -> new DotProductPolicy());
        byName.put("gpu-packing", (capacity, random) -> new PackingPolicy());
        byName.put("gpu-clustering", (capacity, random) -> new ClusteringPolicy());
        byName.put("fgd", (capacity, random) -> new FragmentationPolicy());
        byName.put("surestate", PolicyPerPart::new);
    }

    /** Returns the names in ascending order. */
    public List<String> names() {
        return List.copyOf(byName.keySet());
    }

    /** Returns the factory of the policy with that name, if there is one. */
    public Optional<PolicyFactory> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }
}
