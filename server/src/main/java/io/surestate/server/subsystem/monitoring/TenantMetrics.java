package io.surestate.server.subsystem.monitoring;

import io.surestate.api.Quotas;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.quota.QuotaMeter;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.Tenant;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.value.PendingJob;
import java.util.HashMap;
import java.util.Map;

/** Sums up capacity, allocations and the queue of a state, by resource and tenant. Pure. */
final class TenantMetrics {
    private static final double MILLI = 1_000;

    private TenantMetrics() {}

    static void sample(ClusterState state, long wallMillis, Samples samples) {
        LabelLimit tenants = new LabelLimit(SchedulingLimits.TENANTS_MAX);
        for (Tenant tenant : state.policy().tenants()) {
            String name = tenants.of(tenant.getName());
            sampleQuota(name, "guaranteed", tenant.getGuaranteed(), samples);
            sampleQuota(name, "max", tenant.getMax(), samples);
        }
        QuotaMeter meter = new QuotaMeter(state.meta().getAcceleratorsList());
        state.nodes().forEach(entry -> sampleNode(entry, meter, tenants, samples));
        state.backlogs()
                .forEach((tenant, backlog) ->
                        samples.add(Metric.TENANT_PENDING, (double) backlog.jobs(), tenants.of(tenant)));
        for (PendingJob pending : state.pending()) {
            Job job = state.job(pending.uid()).orElseThrow().job();
            long since = Math.max(job.getCreatedMillis(), job.getSpec().getNotBeforeMillis());
            samples.raise(
                    Metric.TENANT_OLDEST_WAIT, Math.max(0, wallMillis - since) / MILLI, tenants.of(job.getTenant()));
        }
    }

    private static void sampleQuota(String tenant, String kind, Quota quota, Samples samples) {
        Quotas.amounts(quota)
                .forEach((resource, amount) ->
                        samples.add(Metric.TENANT_QUOTA, whole(resource, amount), tenant, resource, kind));
    }

    private static void sampleNode(NodeEntry entry, QuotaMeter meter, LabelLimit tenants, Samples samples) {
        NodeSpec spec = entry.node().getSpec();
        Map<String, Double> held = new HashMap<>();
        for (Allocation allocation : entry.allocations()) {
            // A nomination claims what another allocation still holds.
            if (allocation.getState() != AllocationState.ALLOCATION_STATE_NOMINATED) {
                meter.of(allocation.getClaim(), spec).amounts().forEach((resource, amount) -> {
                    samples.add(Metric.CLUSTER_ALLOCATED, whole(resource, amount), resource);
                    held.merge(resource, whole(resource, amount), Double::sum);
                    samples.add(
                            Metric.TENANT_ALLOCATED,
                            whole(resource, amount),
                            tenants.of(allocation.getTenant()),
                            resource);
                });
            }
        }
        meter.capacity(spec).amounts().forEach((resource, amount) -> {
            double capacity = entry.ready() ? whole(resource, amount) : 0;
            samples.add(Metric.CLUSTER_CAPACITY, capacity, resource);
            samples.add(Metric.CLUSTER_ALLOCATED, 0, resource);
            // Allocations also hold more than the capacity on a node that has lost hardware.
            samples.add(
                    Metric.CLUSTER_CAPACITY_ALLOCATED, Math.min(capacity, held.getOrDefault(resource, 0.0)), resource);
        });
    }

    /** Cores and devices are counted in thousandths. */
    private static double whole(String resource, Number amount) {
        return resource.equals(Quotas.MEMORY) ? amount.doubleValue() : amount.doubleValue() / MILLI;
    }
}
