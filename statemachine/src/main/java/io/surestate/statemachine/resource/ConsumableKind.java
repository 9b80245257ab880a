package io.surestate.statemachine.resource;

import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.v1.ClusterConsumable;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.CountableUse;
import io.surestate.statemachine.state.ClusterState;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;

/** Cluster-wide consumable resources. Allocations stay when one shrinks or is deleted. */
public final class ConsumableKind extends MetadataKind<ClusterConsumable> {
    ConsumableKind() {
        super(
                KindCase.CONSUMABLE,
                ClusterConsumable.class,
                ClusterConsumable.parser(),
                ClusterConsumable::getName,
                LedgerLimits.CLUSTER_CONSUMABLES_MAX);
    }

    @Override
    public ClusterConsumable admit(ClusterConsumable requested) {
        require(Names.consumableProblem("name", requested.getName()));
        if (!requested.hasTotal()) {
            throw new InvalidResourceException("total: absent (expected: the capacity, such as 20)");
        }
        require(Ranges.problem("total", requested.getTotal(), 0, LedgerLimits.CONSUMABLE_AMOUNT_MAX));
        return object(requested.getName(), requested.getTotal());
    }

    @Override
    public Optional<ClusterConsumable> visible(ClusterState state, ClusterConsumable object, String tenant) {
        long held = state.consumables().uses().stream()
                .filter(use -> use.getName().equals(object.getName()))
                .mapToLong(CountableUse::getHeld)
                .sum();
        return Optional.of(object.toBuilder().setHeld(held).build());
    }

    @Override
    public Optional<String> deletionWarning(ClusterState after, String name) {
        return DependentJobs.warning(
                after,
                "consumable " + name,
                job -> job.getSpec().getGroupsList().stream()
                        .flatMap(group -> group.getResources().getCountablesList().stream())
                        .anyMatch(wanted -> wanted.getName().equals(name)),
                "those that run go on, and the others wait until it is created again");
    }

    @Override
    Stream<ClusterConsumable> read(ClusterMeta meta) {
        return meta.getCountablesList().stream().map(row -> object(row.getName(), row.getAmount()));
    }

    @Override
    void write(ClusterMeta.Builder meta, Collection<ClusterConsumable> objects) {
        meta.clearCountables();
        objects.forEach(
                object -> meta.addCountablesBuilder().setName(object.getName()).setAmount(object.getTotal()));
    }

    private static ClusterConsumable object(String name, long total) {
        return ClusterConsumable.newBuilder().setName(name).setTotal(total).build();
    }
}
