package io.surestate.scheduler.capacity;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Counts what the placements since the last view have taken of its {@link DomainOffers}. Not thread-safe. */
public final class DomainAccount {
    /**
     * A budget or fabric pool that keeps a gang waiting.
     *
     * @param reserved whether it is withheld for another job
     */
    public record Shortage(String label, boolean reserved, String reason) {}

    private final Map<String, Long> taken = new TreeMap<>();
    /** Maps the name of a node to the number of these placements on it. */
    private final Map<String, Integer> tasks = new TreeMap<>();

    private Optional<DomainOffers> offers = Optional.empty();
    private Set<String> withheld = Set.of();
    private Predicate<String> enforced = label -> true;

    /** Resets the account for a new view. If there are no offers, nothing is limited. */
    public void show(Optional<DomainOffers> shown) {
        offers = shown;
        taken.clear();
        tasks.clear();
    }

    /** Makes the budgets and fabric pools with these labels unavailable to the searches that follow. */
    public void withhold(Set<String> labels) {
        withheld = labels;
    }

    public boolean limits(Shape shape) {
        return offers.isPresent() && offers.get().limits(shape.ofDomains());
    }

    /** Returns a copy of the fit that records what it needs of budgets and fabric pools. */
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

    /** Returns the label of the first budget or fabric pool that does not cover a {@link #charged} fit. */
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

    /** Returns how much of a budget or fabric pool the placements have left. */
    public long left(String label) {
        return offers.orElseThrow().available(label) - taken.getOrDefault(label, 0L);
    }

    void add(NodeRow node, Fit fit, int sign) {
        if (!fit.needs().isEmpty()) {
            tasks.merge(node.name(), sign, Integer::sum);
        }
        // The ledger refuses a gang whose shared volume does not fit beside those of the same plan.
        fit.needs().forEach((label, amount) -> taken.merge(label, isPerGang(label) ? 0 : sign * amount, Long::sum));
    }

    private boolean isPerGang(String label) {
        return offers.isPresent() && offers.get().isPerGang(label);
    }

    /**
     * Returns the budget or fabric pool that keeps a gang waiting, if any does.
     *
     * @param trial places the gang, releases it again, and returns what it took
     */
    public Optional<Shortage> shortage(Supplier<List<Fit>> trial) {
        Map<String, Long> needs = new TreeMap<>();
        try {
            // The first trial uses only nodes in a fabric pool, since other nodes do not explain why the gang does not
            // fit on those.
            enforced = label -> !offers.orElseThrow().exists(label);
            List<Fit> fits = trial.get();
            enforced = label -> false;
            (fits.isEmpty() ? trial.get() : fits)
                    .forEach(fit -> fit.needs()
                            .forEach((label, amount) ->
                                    needs.merge(label, amount, isPerGang(label) ? Long::max : Long::sum)));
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
