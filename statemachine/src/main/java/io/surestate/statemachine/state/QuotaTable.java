package io.surestate.statemachine.state;

import com.google.protobuf.Message;
import io.surestate.api.JobClasses;
import io.surestate.api.quota.ClassLimit;
import io.surestate.api.quota.Quantities;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Tenant;
import io.surestate.statemachine.decision.FeatureLevels;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * What tenants, jobs and the holders of class limits use, in the resources of quotas. It is derived from the allocations and is not
 * stored, and it is kept only while there can be a limit on external schedulers. Immutable.
 */
public final class QuotaTable {
    static final QuotaTable DISABLED =
            new QuotaTable(false, new QuotaMeter(List.of()), TreePMap.empty(), TreePMap.empty());

    private static final List<KindCase> LIMITING_KINDS =
            List.of(KindCase.TENANT, KindCase.JOBCLASS, KindCase.RESERVATION, KindCase.MAINTENANCE);

    private static final int ACCOUNT_HEAP_BYTES = 640;

    private final boolean enabled;
    private final QuotaMeter meter;

    /** By the keys below, and by {@link JobClasses.Scope#holder}; no zeros. */
    private final TreePMap<String, Quantities> accounts;

    /** Of each tenant that has any. Sums over the tree are not kept, since it may have a cycle in the middle of a command. */
    private final TreePMap<String, TreePSet<String>> children;

    private QuotaTable(
            boolean enabled,
            QuotaMeter meter,
            TreePMap<String, Quantities> accounts,
            TreePMap<String, TreePSet<String>> children) {
        this.enabled = enabled;
        this.meter = meter;
        this.accounts = accounts;
        this.children = children;
    }

    private static String tenantKey(String tenant) {
        return "tenant/" + tenant;
    }

    private static String evictedKey(String tenant) {
        return "evicted/" + tenant;
    }

    private static String jobKey(String uid) {
        return "job/" + uid;
    }

    private static boolean isWanted(ClusterState state) {
        if (state.meta().getFeatureLevel() < FeatureLevels.EXTERNAL_LIMITS_ALWAYS) {
            return state.meta().getQueueSettings().getLimitExternalSchedulers();
        }
        return LIMITING_KINDS.stream()
                .anyMatch(kind -> !state.resources().of(kind, Message.class).isEmpty());
    }

    /** Counts everything. */
    static QuotaTable of(ClusterState state) {
        if (!isWanted(state)) {
            return DISABLED;
        }
        QuotaMeter meter = new QuotaMeter(state.meta().getAcceleratorsList());
        TreeMap<String, Quantities> accounts = new TreeMap<>();
        for (NodeEntry node : state.nodes()) {
            for (Allocation allocation : node.allocations()) {
                Quantities amounts = meter.of(allocation.getClaim(), node.node().getSpec());
                tenantAccount(allocation).ifPresent(key -> accounts.merge(key, amounts, Quantities::plus));
                if (countsForJob(allocation)) {
                    accounts.merge(
                            jobKey(allocation.getTask().getJobUid()),
                            ClassLimit.counted(amounts, 1, 0),
                            Quantities::plus);
                }
            }
        }
        for (JobEntry entry : state.jobs()) {
            Quantities held = asJob(accounts.getOrDefault(jobKey(entry.job().getUid()), Quantities.ZERO));
            holders(Optional.of(entry)).forEach(holder -> accounts.merge(holder, held, Quantities::plus));
        }
        accounts.values().removeIf(Quantities::isZero);
        QuotaTable table = new QuotaTable(true, meter, TreePMap.fromSortedMap(accounts), TreePMap.empty());
        for (Tenant tenant : state.policy().tenants()) {
            table = table.linked(tenant, true);
        }
        return table;
    }

    /** A task that is asked to stop no longer counts, as in the built-in scheduler. */
    private static Optional<String> tenantAccount(Allocation allocation) {
        if (allocation.getState() != AllocationState.ALLOCATION_STATE_RELEASING) {
            return Optional.of(tenantKey(allocation.getTenant()));
        }
        return allocation.hasTask() ? Optional.empty() : Optional.of(evictedKey(allocation.getTenant()));
    }

    private static boolean countsForJob(Allocation allocation) {
        return allocation.hasTask() && allocation.getState() != AllocationState.ALLOCATION_STATE_RELEASING;
    }

    /** A job counts as running while it holds anything. */
    private static Quantities asJob(Quantities held) {
        return held.isZero() ? held : ClassLimit.counted(held, 0, 1);
    }

    /** Of every limit that the job's classes could have, so that a change of a class needs no recount. */
    private static List<String> holders(Optional<JobEntry> live) {
        List<String> holders = new ArrayList<>();
        live.map(JobEntry::job).ifPresent(job -> {
            for (String name : JobClasses.of(job.getSpec())) {
                for (JobClasses.Scope scope : JobClasses.Scope.values()) {
                    holders.add(scope.holder(name, job));
                }
            }
        });
        return holders;
    }

    /** False = the change that led to this state leaves the table as it is. */
    boolean follows(ClusterState after) {
        return enabled || isWanted(after);
    }

    /** The table after a change that led from one state to the other. */
    QuotaTable after(Change change, ClusterState before, ClusterState after) {
        if (enabled != isWanted(after)) {
            return of(after);
        }
        if (change instanceof Change.MetaPut) {
            boolean same =
                    before.meta().getAcceleratorsList().equals(after.meta().getAcceleratorsList());
            return same ? this : of(after);
        }
        if (change instanceof Change.AllocationPut put) {
            return allocationChanged(put.allocation(), before, after);
        }
        if (change instanceof Change.AllocationRemoved removed) {
            return allocationChanged(removed.allocation(), before, after);
        }
        if (change instanceof Change.JobPut put) {
            return jobChanged(put.job().getUid(), before, after);
        }
        if (change instanceof Change.JobFinished finished) {
            return jobChanged(finished.job().getUid(), before, after);
        }
        if (change instanceof Change.NodePut put) {
            return nodeChanged(put.node(), before, after);
        }
        if (change instanceof Change.ResourcePut put && put.kind() == KindCase.TENANT) {
            return tenantChanged(put.name(), before, after);
        }
        return change instanceof Change.ResourceDeleted deleted && deleted.kind() == KindCase.TENANT
                ? tenantChanged(deleted.name(), before, after)
                : this;
    }

    private QuotaTable allocationChanged(Allocation changed, ClusterState before, ClusterState after) {
        Optional<Allocation> was = before.allocation(changed.getNode(), changed.getId());
        Optional<Allocation> is = after.allocation(changed.getNode(), changed.getId());
        QuotaTable without = was.map(old -> charged(old, before, -1)).orElse(this);
        return is.map(now -> without.charged(now, after, 1)).orElse(without);
    }

    /** A node may register again with other devices under the same ordinals. */
    private QuotaTable nodeChanged(Node node, ClusterState before, ClusterState after) {
        Collection<Allocation> affected = before.node(node.getName())
                .filter(old -> !old.node().getSpec().equals(node.getSpec()))
                .map(NodeEntry::allocations)
                .orElse(List.of());
        QuotaTable table = this;
        for (Allocation allocation : affected) {
            table = table.allocationChanged(allocation, before, after);
        }
        return table;
    }

    /** The allocations of a hold outlast the end of their job, and a change of its classes. */
    private QuotaTable jobChanged(String uid, ClusterState before, ClusterState after) {
        List<String> was = holders(before.job(uid));
        List<String> is = holders(after.job(uid));
        return was.equals(is) ? this : plus(was, ofJob(uid).times(-1)).plus(is, ofJob(uid));
    }

    private QuotaTable tenantChanged(String name, ClusterState before, ClusterState after) {
        QuotaTable without =
                before.policy().tenant(name).map(old -> linked(old, false)).orElse(this);
        return after.policy().tenant(name).map(now -> without.linked(now, true)).orElse(without);
    }

    private QuotaTable linked(Tenant tenant, boolean isChild) {
        String parent = tenant.getParent();
        TreePSet<String> was = children.getOrDefault(parent, TreePSet.empty());
        TreePSet<String> is = isChild ? was.plus(tenant.getName()) : was.minus(tenant.getName());
        return new QuotaTable(
                enabled, meter, accounts, is.isEmpty() ? children.minus(parent) : children.plus(parent, is));
    }

    private QuotaTable charged(Allocation allocation, ClusterState state, int sign) {
        Quantities amounts = measure(state, allocation).times(sign);
        QuotaTable table = plus(tenantAccount(allocation).stream().toList(), amounts);
        if (!countsForJob(allocation)) {
            return table;
        }
        String uid = allocation.getTask().getJobUid();
        table = table.plus(List.of(jobKey(uid)), ClassLimit.counted(amounts, sign, 0));
        List<String> holders = holders(state.job(uid));
        return holders.isEmpty() ? table : table.plus(holders, table.ofJob(uid).minus(ofJob(uid)));
    }

    private QuotaTable plus(List<String> keys, Quantities amounts) {
        TreePMap<String, Quantities> changed = accounts;
        for (String key : keys) {
            Quantities sum = changed.getOrDefault(key, Quantities.ZERO).plus(amounts);
            changed = sum.isZero() ? changed.minus(key) : changed.plus(key, sum);
        }
        return new QuotaTable(enabled, meter, changed, children);
    }

    private Quantities account(String key) {
        return accounts.getOrDefault(key, Quantities.ZERO);
    }

    /** Whether limits apply to external schedulers. Otherwise the table is empty. */
    public boolean isEnabled() {
        return enabled;
    }

    /** What a live allocation takes. */
    public Quantities measure(ClusterState state, Allocation allocation) {
        return meter.of(
                allocation.getClaim(),
                state.node(allocation.getNode()).orElseThrow().node().getSpec());
    }

    /** What the tenant itself uses, without its evicted named allocations. */
    public Quantities ofTenant(String tenant) {
        return account(tenantKey(tenant));
    }

    /** What the tenant and its descendants use, with the evicted named allocations that they have yet to release. */
    public Quantities ofSubtree(String tenant) {
        TreeMap<String, BigInteger> sum = new TreeMap<>();
        addSubtree(tenant, sum);
        return new Quantities(sum);
    }

    private void addSubtree(String tenant, Map<String, BigInteger> sum) {
        for (Quantities used : List.of(ofTenant(tenant), account(evictedKey(tenant)))) {
            used.amounts().forEach((resource, amount) -> sum.merge(resource, amount, BigInteger::add));
        }
        children.getOrDefault(tenant, TreePSet.empty()).forEach(child -> addSubtree(child, sum));
    }

    /** What a job uses, {@link ClassLimit#counted counted} with its tasks and itself. */
    public Quantities ofJob(String uid) {
        return asJob(account(jobKey(uid)));
    }

    /** The same for all jobs of a {@link JobClasses.Scope#holder}. */
    public Quantities ofHolder(String holder) {
        return account(holder);
    }

    long heapBytes() {
        return (long) accounts.size() * ACCOUNT_HEAP_BYTES;
    }

    boolean countsSameAs(QuotaTable other) {
        return enabled == other.enabled && accounts.equals(other.accounts) && children.equals(other.children);
    }
}
