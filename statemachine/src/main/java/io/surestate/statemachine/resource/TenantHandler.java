package io.surestate.statemachine.resource;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutTenant;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Outcomes;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.SchedulingPolicy;
import java.util.List;
import java.util.Optional;

/** The commands of {@code ssctl tenant}, which change single fields. The leader has checked names and ranges. */
public final class TenantHandler {
    public Outcome put(StateTransaction txn, PutTenant command) {
        TenantUpdate update = command.getTenant();
        if (!txn.hasLevel(levelFor(update))) {
            return Outcomes.needsLevel(txn.state().meta(), levelFor(update));
        }
        SchedulingPolicy policy = txn.state().policy();
        Optional<Tenant> before = policy.tenant(update.getName());
        if (command.getCreate() && before.isPresent()) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ALREADY_EXISTS, "tenant", update.getName(), "a new name, or ssctl tenant set");
        }
        if (!command.getCreate() && before.isEmpty()) {
            return notFound(update.getName());
        }
        if (command.getCreate() && policy.tenants().size() >= SchedulingLimits.TENANTS_MAX) {
            return Outcomes.rejected(
                    ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                    "tenants",
                    Integer.toString(policy.tenants().size()),
                    "fewer than " + SchedulingLimits.TENANTS_MAX + "; delete one first");
        }
        Tenant tenant = updated(
                        before.map(Tenant::toBuilder)
                                .orElseGet(() -> Tenant.newBuilder().setWeight(1)),
                        update)
                .setRevision(txn.index())
                .build();
        Change change = ResourceKinds.TENANT.change(tenant);
        Optional<String> problem = new TenantRules(
                        ResourceKinds.TENANT.in(txn.state().apply(change)),
                        txn.state().meta())
                .violation(List.of(tenant), changed -> List.of(update.getGuaranteed(), update.getMax()))
                .map(TenantRules.Violation::problem);
        if (problem.isPresent()) {
            return Outcomes.rejected(ErrorCode.ERROR_CODE_INVALID_ARGUMENT, problem.get());
        }
        txn.add(change);
        return Outcome.newBuilder().setTenant(tenant).build();
    }

    private static Tenant.Builder updated(Tenant.Builder tenant, TenantUpdate update) {
        if (update.hasParent()) {
            tenant.setParent(update.getParent());
        }
        if (update.hasWeight()) {
            tenant.setWeight(update.getWeight());
        }
        if (update.hasGuaranteed()) {
            tenant.setGuaranteed(update.getGuaranteed());
        }
        if (update.hasMax()) {
            tenant.setMax(update.getMax());
        }
        if (update.hasPreemptLowerPriority()) {
            tenant.setPreemptLowerPriority(update.getPreemptLowerPriority());
        }
        if (update.hasPreallocate()) {
            tenant.setPreallocate(update.getPreallocate());
        }
        if (update.getIdlePolicy().getWarnAfterMillis() > 0) {
            tenant.setIdlePolicy(update.getIdlePolicy());
        } else if (update.hasIdlePolicy()) {
            tenant.clearIdlePolicy();
        }
        if (update.hasAutoSize()) {
            tenant.clearAutoSize().addAllAutoSize(update.getAutoSize().getAmountsList());
        }
        if (changesLimits(update)) {
            TenantLimits.Builder limits = tenant.getLimits().toBuilder();
            update.getInheritedLimitsList()
                    .forEach(name ->
                            limits.clearField(TenantLimits.getDescriptor().findFieldByName(name)));
            limits.mergeFrom(update.getLimits());
            if (limits.getAllFields().isEmpty()) {
                tenant.clearLimits();
            } else {
                tenant.setLimits(limits);
            }
        }
        return tenant.setName(update.getName());
    }

    /** The feature level from which all servers apply this update alike. */
    public static int levelFor(TenantUpdate update) {
        if (TenantLimitsAdmission.boundGrace(update.getLimits())
                || update.getInheritedLimitsList().stream().anyMatch(name -> name.endsWith("_grace_millis"))) {
            return FeatureLevels.GRACE_LIMITS;
        }
        if (update.hasPreallocate()) {
            return FeatureLevels.PREALLOCATION;
        }
        if (update.hasAutoSize()) {
            return FeatureLevels.AUTO_SIZE;
        }
        if (update.hasIdlePolicy()) {
            return FeatureLevels.IDLE_POLICY;
        }
        return changesLimits(update) ? FeatureLevels.TENANT_LIMITS : FeatureLevels.TENANTS;
    }

    private static boolean changesLimits(TenantUpdate update) {
        return update.hasLimits() || update.getInheritedLimitsCount() > 0;
    }

    public Outcome delete(StateTransaction txn, String name) {
        if (!txn.hasLevel(FeatureLevels.TENANTS)) {
            return Outcomes.needsLevel(txn.state().meta(), FeatureLevels.TENANTS);
        }
        Optional<Tenant> tenant = txn.state().policy().tenant(name);
        if (tenant.isEmpty()) {
            return notFound(name);
        }
        Optional<Outcome> refusal = ResourceKinds.TENANT.checkDelete(txn.state(), tenant.get());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        ResourceKinds.TENANT.delete(txn, tenant.get());
        return Outcomes.accepted();
    }

    private static Outcome notFound(String name) {
        return Outcomes.rejected(ErrorCode.ERROR_CODE_NOT_FOUND, "tenant", name, "one that ssctl tenant list shows");
    }
}
