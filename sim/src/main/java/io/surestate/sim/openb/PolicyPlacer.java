package io.surestate.sim.openb;

import io.surestate.scheduler.capacity.ClusterCapacity;
import io.surestate.scheduler.capacity.Shape;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import io.surestate.scheduler.policy.FragmentationPolicy;
import io.surestate.scheduler.policy.Policy;
import io.surestate.scheduler.policy.PolicyFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Places pods by a built-in policy, and optionally commits them to a ledger. */
final class PolicyPlacer implements PodPlacer {
    private final ClusterCapacity capacity;
    private final Policy policy;
    private final Placer placer;
    private final Optional<PodLedger> books;
    private final LongSupplier nanos;
    private final Map<OpenbPod, Shape> shapes = new HashMap<>();

    PolicyPlacer(
            OpenbCluster cluster, PolicyFactory factory, RandomGenerator random, boolean ledger, LongSupplier nanos) {
        this.capacity = cluster.capacity();
        this.books = ledger ? Optional.of(new PodLedger(cluster.nodes())) : Optional.empty();
        this.policy = factory.create(capacity, random);
        this.placer = new Placer(capacity, policy);
        this.nanos = nanos;
    }

    @Override
    public boolean place(OpenbPod pod, LongConsumer decided) {
        Shape shape = shapes.computeIfAbsent(pod, OpenbPod::shape);
        long begun = nanos.getAsLong();
        // FGD models all demand, whereas the servers' policy learns only from what starts.
        boolean fromArrivals = policy instanceof FragmentationPolicy;
        if (fromArrivals) {
            policy.observe(shape);
        }
        Optional<ScoredPlacement> placement = placer.best(shape);
        placement.ifPresent(found -> capacity.take(found.node(), found.fit()));
        if (!fromArrivals && placement.isPresent()) {
            policy.observe(shape);
        }
        decided.accept(nanos.getAsLong() - begun);
        placement.ifPresent(found -> books.ifPresent(all -> all.placed(pod, capacity.node(found.node()), found.fit())));
        return placement.isPresent();
    }

    @Override
    public void check() {
        books.ifPresent(all -> all.check(capacity));
    }
}
