package io.surestate.server.subsystem.queue;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Names;
import io.surestate.api.field.DomainWaits;
import io.surestate.api.field.MinRunTimes;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.AutoSizes;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.server.api.Problems;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.List;

/** Validates and normalizes changes of tenants and queue settings. Pure. The tree is checked by apply. */
final class PolicyAdmission {
    private PolicyAdmission() {}

    static TenantUpdate tenant(TenantUpdate requested) {
        Tenant.Builder whole = Tenant.newBuilder()
                .setName(requested.getName())
                .setParent(requested.getParent())
                .setGuaranteed(requested.getGuaranteed())
                .setMax(requested.getMax())
                .setLimits(requested.getLimits())
                .addAllAutoSize(requested.getAutoSize().getAmountsList())
                .setIdlePolicy(requested.getIdlePolicy());
        Tenant admitted = Problems.admit(ResourceKinds.TENANT, whole.build());
        if (requested.hasWeight()) {
            Problems.range("weight", requested.getWeight(), 1, Long.MAX_VALUE);
        }
        TenantUpdate.Builder update = requested.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        if (requested.hasGuaranteed()) {
            update.setGuaranteed(admitted.getGuaranteed());
        }
        if (requested.hasMax()) {
            update.setMax(admitted.getMax());
        }
        if (requested.hasLimits()) {
            update.setLimits(admitted.getLimits());
        }
        if (requested.hasIdlePolicy()) {
            update.setIdlePolicy(admitted.getIdlePolicy());
        }
        if (requested.hasAutoSize()) {
            update.setAutoSize(AutoSizes.newBuilder().addAllAmounts(admitted.getAutoSizeList()));
        }
        inheritedLimits(requested.getInheritedLimitsList());
        return update.build();
    }

    private static void inheritedLimits(List<String> names) {
        List<String> known = TenantLimits.getDescriptor().getFields().stream()
                .map(FieldDescriptor::getName)
                .toList();
        Problems.range("inheritedLimits entries", names.size(), 0, known.size());
        names.stream().filter(name -> !known.contains(name)).findFirst().ifPresent(name -> {
            throw Problems.invalid(Names.message("inheritedLimits", name, "one of " + String.join(", ", known)));
        });
    }

    static QueueSettings settings(QueueSettings requested) {
        setting("starvationLimit", requested.getStarvationLimitMillis());
        setting("halfLife", requested.getHalfLifeMillis());
        Problems.require(DomainWaits.problem(requested.getDomainWaitMillis()));
        Problems.require(DomainWaits.maxProblem(requested.getMaxDomainWaitMillis()));
        Problems.require(MinRunTimes.problem(requested.getMinRunMillis()));
        return requested.toBuilder()
                .clearLimitExternalSchedulers()
                .clearStrictSlurm()
                .clearSlurmEdition()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    private static void setting(String field, long millis) {
        if (millis != 0) {
            Problems.duration(
                    field,
                    millis,
                    SchedulingLimits.QUEUE_SETTING_MILLIS_MIN,
                    SchedulingLimits.QUEUE_SETTING_MILLIS_MAX);
        }
    }
}
