package io.surestate.cli.doctor;

import io.surestate.api.NameLists;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.Tenant;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns of a shared cluster on which anybody can pass the others by asking for a priority. */
final class PriorityChecks {
    private static final String CHECK = "priority";

    private PriorityChecks() {}

    /** Returns no finding if the server has no leader to ask. */
    static List<Finding> of(Session session, Observations seen) {
        if (seen.status().getLeaderId().isEmpty()) {
            return List.of();
        }
        try {
            List<ConfigResource> resources = session.call(
                            ConfigurationGrpc.getListResourcesMethod(),
                            ListResourcesRequest.newBuilder()
                                    .addKinds("settings")
                                    .addKinds("tenant")
                                    .addKinds("jobclass")
                                    .build())
                    .getResourcesList();
            if (resources.stream()
                    .anyMatch(one -> one.getSettings().getTenantLimits().hasMaxPriority())) {
                return List.of();
            }
            return of(
                    resources.stream()
                            .filter(ConfigResource::hasTenant)
                            .map(ConfigResource::getTenant)
                            .toList(),
                    resources.stream().anyMatch(ConfigResource::hasJobclass));
        } catch (SurestateException refused) {
            return refused.category() == ErrorCategory.ERROR_CATEGORY_UNAVAILABLE
                    ? List.of()
                    : List.of(Finding.warning(CHECK, "the tenants were not checked: " + refused.getMessage(), ""));
        }
    }

    /** A cluster counts as shared if it has job classes, or tenants with members. It has no limit of its own here. */
    static List<Finding> of(List<Tenant> tenants, boolean hasClasses) {
        Map<String, Tenant> byName = tenants.stream().collect(Collectors.toMap(Tenant::getName, tenant -> tenant));
        boolean hasMembers = tenants.stream().anyMatch(Tenant::hasMembers);
        List<String> open = tenants.stream()
                .filter(tenant -> tenant.hasMembers()
                        && Stream.iterate(tenant, Objects::nonNull, below -> byName.get(below.getParent()))
                                .noneMatch(above -> above.getLimits().hasMaxPriority()))
                .map(Tenant::getName)
                .toList();
        if (hasMembers ? open.isEmpty() : !hasClasses) {
            return List.of();
        }
        return List.of(Finding.warning(
                CHECK,
                (hasMembers ? "any member of " + NameLists.of(open) : "anybody")
                        + " can raise a job's priority and pass all others",
                "Leave that to operators: echo 'settingsPatch: {tenantLimits: {maxPriority: 0}}' | ssctl apply -f -"));
    }
}
