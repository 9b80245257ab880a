package io.surestate.scheduler.cluster.usage;

import io.surestate.api.JobClasses;
import io.surestate.api.Quotas;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.QueueSettings;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.cluster.memory.ChangeDetector.NodeChange;
import io.surestate.scheduler.tenant.DecayedUsage;
import io.surestate.scheduler.tenant.FairShare;
import io.surestate.scheduler.tenant.QuotaAccounts;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The past usage of tenants and users: that of the released allocations, which the leader reads from the ledger's sums, and that of the
 * state's live ones. An allocation that is released between two readings, or in a simulation, moves from the second part to the first.
 * Not thread-safe.
 */
public final class LedgerUsage implements FairShare.Past {
    private final Map<String, Live> liveById = new LinkedHashMap<>();
    private final DeviceWorth worth = new DeviceWorth();
    private DecayedUsage released;
    private DecayedUsage live = new DecayedUsage(1);
    private ClusterState state = ClusterState.empty();
    private QueueSettings settings = QueueSettings.getDefaultInstance();

    private long followedMillis;

    private record Live(Claim claim, NodeSpec node, List<String> shares, long sinceMillis) {}

    public LedgerUsage(DecayedUsage released) {
        this.released = released;
    }

    /** Returns a copy of the usage of the released allocations. */
    public DecayedUsage released() {
        return released.copy();
    }

    /** Takes the usage of all allocations that were released up to the state that it has followed last. */
    public void setReleased(DecayedUsage read) {
        released = read;
        released.setHalfLife(live.halfLife());
    }

    /** Advances to a state, with the nodes that have changed in it, at a timestamp. */
    public void follow(ClusterState next, List<NodeChange> nodes, long now) {
        ClusterState before = state;
        state = next;
        QueueSettings present = JobFacts.settings(next.meta());
        if (!present.equals(settings) || now < followedMillis) {
            // The live allocations count by other rules now, or a simulation has returned from the future.
            settings = present;
            released.setHalfLife(present.getHalfLifeMillis());
            live = new DecayedUsage(present.getHalfLifeMillis());
            liveById.clear();
            before.nodes().forEach(entry -> entry.allocations().forEach(allocation -> add(allocation, entry, now)));
        }
        followedMillis = now;
        nodes.forEach(node -> node.before().ifPresent(entry -> releaseGone(entry, now)));
        nodes.forEach(node -> node.after().ifPresent(entry -> addNew(entry, now)));
    }

    private void releaseGone(NodeEntry entry, long now) {
        worth.count(entry.node().getSpec(), -1);
        entry.allocations().stream()
                .filter(old -> state.allocation(old.getNode(), old.getId()).isEmpty())
                .forEach(old -> release(Objects.requireNonNull(liveById.remove(old.getId())), now));
    }

    private void addNew(NodeEntry entry, long now) {
        worth.count(entry.node().getSpec(), 1);
        entry.allocations().stream()
                .filter(allocation -> !liveById.containsKey(allocation.getId()))
                .forEach(allocation -> add(allocation, entry, now));
    }

    private void add(Allocation allocation, NodeEntry entry, long now) {
        String tenant = allocation.getTenant();
        List<String> shares = settings.getUserFairShare()
                ? List.of(tenant, QuotaAccounts.share(tenant, userOf(allocation)))
                : List.of(tenant);
        Live added = new Live(
                allocation.getClaim(), entry.node().getSpec(), shares, Math.min(now, allocation.getCreatedMillis()));
        liveById.put(allocation.getId(), added);
        Map<String, Long> amounts = amounts(added);
        shares.forEach(share -> live.hold(share, amounts, added.sinceMillis(), 1));
    }

    private String userOf(Allocation allocation) {
        return state.job(allocation.getTask().getJobUid())
                .map(entry -> JobClasses.user(entry.job()))
                .orElse(allocation.getPrincipal());
    }

    private void release(Live ended, long now) {
        Map<String, Long> amounts = amounts(ended);
        for (String share : ended.shares()) {
            live.hold(share, amounts, ended.sinceMillis(), -1);
            released.add(share, amounts, ended.sinceMillis(), now);
        }
    }

    private static Map<String, Long> amounts(Live held) {
        Map<String, Long> amounts = new LinkedHashMap<>();
        amounts.put(
                Quotas.CPU,
                held.claim().getCoresList().stream()
                        .mapToLong(CoreShare::getMilli)
                        .sum());
        amounts.put(Quotas.MEMORY, held.claim().getMemoryBytes());
        for (DeviceShare share : held.claim().getDevicesList()) {
            held.node().getDevicesList().stream()
                    .filter(device -> device.getOrdinal() == share.getOrdinal())
                    .forEach(device -> amounts.merge(
                            DecayedUsage.model(DecayedUsage.summedAs(device)), (long) share.getMilli(), Long::sum));
        }
        return amounts;
    }

    @Override
    public Set<String> shares() {
        Set<String> shares = new TreeSet<>(released.shares());
        shares.addAll(live.shares());
        return shares;
    }

    @Override
    public Function<String, Map<String, Double>> at(long now) {
        UnaryOperator<Map<String, Double>> byKind = worth.byKind(state.meta().getAcceleratorsList());
        return share -> {
            Map<String, Double> usage = released.of(share, now);
            live.of(share, now).forEach((resource, amount) -> usage.merge(resource, amount, Double::sum));
            return byKind.apply(usage);
        };
    }

    @Override
    public long halfLife() {
        return released.halfLife();
    }

    @Override
    public double window(long now) {
        return released.window(now);
    }
}
