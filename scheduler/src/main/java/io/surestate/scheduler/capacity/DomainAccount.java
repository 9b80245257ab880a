package io.surestate.scheduler.capacity;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What the placements since the last view have taken of its {@link DomainOffers}. Belongs to one cluster and its thread. */
public final class DomainAccount {
    /**
     * An amount that keeps a gang waiting.
     *
     * @param reserved it is withheld for another job
     */
    public record Shortage(String label, boolean reserved, String reason) {}

    private final Map<String, Long> taken = new TreeMap<>();
    /** How many of these placements each node has, by name. */
    private final Map<String, Integer> tasks = new TreeMap<>();

    private Optional<DomainOffers> offers = Optional.empty();
    private Set<String> withheld = Set.of();
    private Predicate<String> enforced = label -> true;

    /** Starts again; without offers, nothing is limited. */
    public void show(Optional<DomainOffers> shown) {
        offers = shown;
        taken.clear();
        tasks.clear();
    }

    /** Nothing of these is available to the searches that follow. */
    public void withhold(Set<String> labels) {
        withheld = labels;
    }

    public boolean limits(Shape shape) {
        return offers.isPresent() && offers.get().limits(shape.ofDomains());
    }

    /** The fit with what it needs. */
    public Fit charged(NodeRow node, Shape shape, Fit fit) {
        DomainOffers shown = offers.orElseThrow();
        Map<String, Long> needs = shown.needs(node.name(), Claims.of(node, fit), shape.ofDomains());
        Map<String, Long> startup =
                tasks.getOrDefault(node.name(), 0) > 0 ? Collections.emptyMap() : shown.startup(node.name());
        if (startup.isEmpty()) {
            return fit.needing(needs);
        }
        Map<String, Long> both = new TreeMap<>(needs);
        startup.forEach((label, amount) -> both.merge(label, amount, Long::sum));
        return fit.needing(both);
    }

    /** The label of the first amount that does not cover a {@link #charged} fit. */
    public Optional<String> lacking(Fit fit) {
        return fit.needs().entrySet().stream()
                .filter(need -> enforced.test(need.getKey()) && need.getValue() > available(need.getKey()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    public boolean concerns(String label, NodeRow node) {
        return offers.orElseThrow().concerns(label, node.name());
    }

    private long available(String label) {
        return withheld.contains(label) ? 0 : left(label);
    }

    /** What the placements have left of an amount. */
    public long left(String label) {
        return offers.orElseThrow().available(label) - taken.getOrDefault(label, 0L);
    }

    void add(NodeRow node, Fit fit, int sign) {
        if (!fit.needs().isEmpty()) {
            tasks.merge(node.name(), sign, Integer::sum);
        }
        fit.needs().forEach((label, amount) -> taken.merge(label, sign * amount, Long::sum));
    }

    /**
     * Says which amount keeps a gang waiting; empty if none does.
     *
     * @param trial places the gang while nothing is limited, gives it back, and returns what it took
     */
    public Optional<Shortage> shortage(Supplier<List<Fit>> trial) {
        Map<String, Long> needs = new TreeMap<>();
        try {
            // A node that is in no fabric pool says nothing about why the gang does not fit those that are.
            enforced = label -> !offers.orElseThrow().exists(label);
            List<Fit> fits = trial.get();
            enforced = label -> false;
            (fits.isEmpty() ? trial.get() : fits)
                    .forEach(fit -> fit.needs().forEach((label, amount) -> needs.merge(label, amount, Long::sum)));
        } finally {
            enforced = label -> true;
        }
        return needs.entrySet().stream()
                .filter(need -> need.getValue() > available(need.getKey()))
                .findFirst()
                .map(need -> withheld.contains(need.getKey())
                        ? new Shortage(need.getKey(), true, need.getKey() + ": reserved for a job that comes before it")
                        : new Shortage(
                                need.getKey(),
                                false,
                                offers.orElseThrow()
                                        .shortage(need.getKey(), need.getValue(), available(need.getKey()))));
    }
}
