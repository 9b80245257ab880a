package io.surestate.statemachine.resource;

import io.surestate.api.Destination;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.TaskSizes;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.IdlePolicy;
import io.surestate.api.v1.NetworkPolicy;
import io.surestate.api.v1.PastUsage;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.Tenant;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Tenants, with their weights, quotas and limits. */
public final class TenantKind extends ResourceKind<Tenant> {

    TenantKind() {
        super(KindCase.TENANT, Tenant.class, Tenant.parser(), Tenant::getName, SchedulingLimits.TENANTS_MAX);
    }

    @Override
    public Tenant admit(Tenant tenant) {
        require(Names.subdomainProblem("name", tenant.getName()));
        if (!tenant.getParent().isEmpty()) {
            require(Names.subdomainProblem("parent", tenant.getParent()));
        }
        long weight = tenant.getWeight() == 0 ? 1 : tenant.getWeight();
        require(Ranges.problem("weight", weight, 1, Long.MAX_VALUE));
        require(Destination.problem(tenant.getNetwork()));
        require(TaskSizes.autoProblem("autoSize", tenant.getAutoSizeList()));
        return withoutEmptyParts(Tenant.newBuilder()
                .setName(tenant.getName())
                .setParent(tenant.getParent())
                .setWeight(weight)
                .setGuaranteed(quota("guaranteed", tenant.getGuaranteed()))
                .setMax(quota("max", tenant.getMax()))
                .setLimits(TenantLimitsAdmission.admit("limits", tenant.getLimits()))
                .setIdlePolicy(idlePolicy(tenant.getIdlePolicy()))
                .addAllAutoSize(TaskSizes.normalized(tenant.getAutoSizeList()))
                .setNetwork(NetworkPolicy.newBuilder()
                        .setIsolate(tenant.getNetwork().getIsolate())
                        .addAllAllow(tenant.getNetwork().getAllowList()))
                .setMembers(UnixMembersAdmission.admit("members", tenant.getMembers()))
                .addAllPastUsage(pastUsage(tenant.getPastUsageList()))
                .setPreallocate(tenant.getPreallocate())
                .setPreemptLowerPriority(tenant.getPreemptLowerPriority()));
    }

    @Override
    public int levelOf(Tenant tenant) {
        if (TenantLimitsAdmission.boundGrace(tenant.getLimits())) {
            return FeatureLevels.GRACE_LIMITS;
        }
        if (tenant.getPastUsageCount() > 0) {
            return FeatureLevels.JOB_CLASSES;
        }
        return tenant.hasMembers() ? FeatureLevels.MEMBERS : level();
    }

    private static IdlePolicy idlePolicy(IdlePolicy requested) {
        long warn = requested.getWarnAfterMillis();
        long cancel = requested.getCancelAfterMillis();
        if (warn != 0 || cancel != 0) {
            require(Ranges.durationProblem(
                    "idlePolicy.warnAfter",
                    warn,
                    SchedulingLimits.IDLE_POLICY_MILLIS_MIN,
                    SchedulingLimits.IDLE_POLICY_MILLIS_MAX));
        }
        if (cancel != 0) {
            require(Ranges.durationProblem(
                    "idlePolicy.cancelAfter",
                    cancel,
                    warn + SchedulingLimits.IDLE_POLICY_MILLIS_MIN,
                    SchedulingLimits.IDLE_POLICY_MILLIS_MAX));
        }
        return IdlePolicy.newBuilder()
                .setWarnAfterMillis(warn)
                .setCancelAfterMillis(cancel)
                .build();
    }

    private static List<PastUsage> pastUsage(List<PastUsage> given) {
        require(Ranges.problem("pastUsage entries", given.size(), 0, SchedulingLimits.PAST_USAGE_ENTRIES_MAX));
        return given.stream()
                .map(one -> {
                    require(Ranges.problem(
                            "pastUsage.user (characters)", one.getUser().length(), 0, ApiLimits.NAME_CHARS_MAX));
                    if (one.getTimeMillis() <= 0) {
                        throw new InvalidResourceException(
                                "pastUsage.time: absent (expected: when the usage was read)");
                    }
                    return PastUsage.newBuilder()
                            .setUser(one.getUser())
                            .setAverage(quota("pastUsage", one.getAverage()))
                            .setTimeMillis(one.getTimeMillis())
                            .build();
                })
                .toList();
    }

    static Quota quota(String field, Quota requested) {
        require(Ranges.problem(field + ".cpu", requested.getCpuMillicores(), 0, Long.MAX_VALUE));
        require(Ranges.problem(field + ".memory", requested.getMemoryBytes(), 0, Long.MAX_VALUE));
        require(Ranges.problem(field + ".devices", requested.getDevicesCount(), 0, SchedulingLimits.QUOTA_DEVICES_MAX));
        TreeMap<String, Countable> devices = new TreeMap<>();
        for (Countable device : requested.getDevicesList()) {
            String name = device.getName();
            require(Names.labelProblem(field + ".devices", name));
            require(Ranges.problem(field + "." + name, device.getAmount(), 0, LedgerLimits.CONSUMABLE_AMOUNT_MAX));
            if (devices.put(
                            name,
                            Countable.newBuilder()
                                    .setName(name)
                                    .setAmount(device.getAmount())
                                    .build())
                    != null) {
                throw new InvalidResourceException(Names.message(field + ".devices", name, "each name once"));
            }
        }
        return Quota.newBuilder()
                .setCpuMillicores(requested.getCpuMillicores())
                .setMemoryBytes(requested.getMemoryBytes())
                .addAllDevices(devices.values())
                .build();
    }

    private static Tenant withoutEmptyParts(Tenant.Builder tenant) {
        if (tenant.getGuaranteed().getSerializedSize() == 0) {
            tenant.clearGuaranteed();
        }
        if (tenant.getMax().getSerializedSize() == 0) {
            tenant.clearMax();
        }
        if (tenant.getLimits().getSerializedSize() == 0) {
            tenant.clearLimits();
        }
        if (tenant.getIdlePolicy().getSerializedSize() == 0) {
            tenant.clearIdlePolicy();
        }
        if (tenant.getMembers().getSerializedSize() == 0) {
            tenant.clearMembers();
        }
        if (!tenant.getNetwork().getIsolate()) {
            tenant.clearNetwork();
        }
        return tenant.build();
    }

    @Override
    public Optional<Tenant> visible(ClusterState state, Tenant object, String tenant) {
        return Optional.of(object)
                .filter(own -> tenant.isEmpty() || own.getName().equals(tenant));
    }

    /** An empty quota means the same as none. */
    @Override
    protected Tenant merge(StateTransaction txn, Caller caller, Optional<Tenant> before, Tenant admitted) {
        return before.filter(present ->
                        withoutEmptyParts(present.toBuilder().clearRevision()).equals(admitted))
                .orElse(admitted);
    }

    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<Tenant> changed) {
        return new TenantRules(in(txn.state()), txn.state().meta())
                .violation(changed, tenant -> List.of(tenant.getGuaranteed(), tenant.getMax()))
                .map(violation ->
                        rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, violation.tenant(), violation.problem()));
    }

    @Override
    public Optional<String> deletionWarning(ClusterState after, String name) {
        return DependentJobs.warning(
                after,
                "tenant " + name,
                job -> job.getTenant().equals(name),
                "they go on with weight 1, and without its quotas and limits");
    }

    @Override
    protected Optional<Outcome> checkDelete(ClusterState after, Tenant deleted) {
        return in(after).values().stream()
                .filter(tenant -> tenant.getParent().equals(deleted.getName()))
                .findFirst()
                .map(child -> Outcomes.rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        "tenant",
                        deleted.getName(),
                        "one without children; move or delete " + child.getName() + " first"));
    }
}
