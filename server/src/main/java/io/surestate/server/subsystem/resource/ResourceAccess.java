package io.surestate.server.subsystem.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.Names;
import io.surestate.api.Services;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.Service;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Permission;
import io.surestate.server.api.Visibility;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** A service belongs to a tenant and is guarded like its jobs. Objects of all other kinds belong to the cluster, and operators change them. */
final class ResourceAccess {
    private static final String SERVICE = ResourceKinds.SERVICE.name();

    private ResourceAccess() {}

    static void requireApply(ConfigResource resource) {
        require(
                resource.hasService() ? Permission.JOBS : Permission.OPERATE,
                "ApplyResources",
                ConfigResources.kind(resource));
        // Apply checks the owner. This refusal comes before the complaints about a template that was read in redacted
        // form.
        String owner = resource.getService().getPrincipal();
        if (!owner.isEmpty() && !Visibility.current().hasAccessTo(owner)) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                    Names.shown(ConfigResources.path(resource)) + ": belongs to " + Names.shown(owner)
                            + " (expected: a service of your own)");
        }
    }

    static void requireDelete(ResourceRef reference) {
        require(
                reference.getKind().equals(SERVICE) ? Permission.CANCEL : Permission.OPERATE,
                "DeleteResources",
                reference.getKind());
    }

    private static void require(Permission permission, String call, String kind) {
        Authorizer.requireRole(Callers.current(), permission, call + " of kind " + Names.shown(kind));
    }

    /** Gives a service the tenant of the request, unless it names one. Refuses a tenant that is not the caller's. */
    static List<ConfigResource> inTenant(List<ConfigResource> resources, String requested) {
        return resources.stream()
                .map(resource -> {
                    if (!resource.hasService()) {
                        return resource;
                    }
                    String named = resource.getService().getTenant();
                    ConfigResource.Builder owned = resource.toBuilder();
                    owned.getServiceBuilder().setTenant(Authorizer.tenant(named.isEmpty() ? requested : named));
                    return owned.build();
                })
                .toList();
    }

    /** Records in admitted services whether a Unix login applies them. */
    static List<ConfigResource> withLogin(List<ConfigResource> admitted) {
        boolean login = Authorizer.isLogin(Callers.current());
        return admitted.stream()
                .map(resource -> login && resource.hasService()
                        ? resource.toBuilder()
                                .setService(resource.getService().toBuilder().setLogin(true))
                                .build()
                        : resource)
                .toList();
    }

    /** As the other {@code key}, but a Unix login also finds its own services in the tenants that it has left. */
    static String key(ClusterState state, String kind, String name, String requested, UnaryOperator<String> tenants) {
        Visibility visibility = Visibility.current();
        if (!kind.equals(SERVICE) || !visibility.isLoginMember()) {
            return key(kind, name, requested, tenants);
        }
        String tenant = Services.tenantOf(name).orElse(requested);
        Map<String, Service> services = ResourceKinds.SERVICE.in(state);
        if (tenant.isEmpty()
                && services.containsKey(Services.key(visibility.caller().getTenant(), name))) {
            return key(kind, name, requested, tenants);
        }
        List<String> left = services.values().stream()
                .filter(service -> service.getName().equals(Services.nameOf(name))
                        && visibility.hasAccessTo(service.getPrincipal())
                        && !visibility.tenants().contains(service.getTenant())
                        && (tenant.isEmpty() || tenant.equals(service.getTenant())))
                .map(Services::key)
                .toList();
        return left.size() == 1 ? left.get(0) : key(kind, name, requested, tenants);
    }

    /** As {@link #inTenant} for the name of an object: returns that under which it is stored. */
    private static String key(String kind, String name, String requested, UnaryOperator<String> tenants) {
        return kind.equals(SERVICE)
                ? Services.key(tenants.apply(Services.tenantOf(name).orElse(requested)), Services.nameOf(name))
                : name;
    }
}
