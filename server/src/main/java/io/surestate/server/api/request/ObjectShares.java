package io.surestate.server.api.request;

import com.google.protobuf.MessageLite;
import io.surestate.api.Roles;
import io.surestate.api.Services;
import io.surestate.api.access.Portals;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.SecretLimits;
import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Secret;
import io.surestate.api.v1.Service;
import io.surestate.log.v1.Envelope;
import io.surestate.server.error.Refused;
import io.surestate.server.share.SharedLimit;
import io.surestate.statemachine.decision.Reserves;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Footprint;
import io.surestate.statemachine.state.value.HeapSize;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Keeps the {@link Reserves reserves} above the limits on jobs, tasks, secrets and services for principals that have few. A refusal has
 * the code that apply gives at the end of the reserve. Pure.
 */
public final class ObjectShares {
    private static final Share JOBS =
            new Share("live jobs", JobLimits.LIVE_JOBS_MAX, ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED);
    private static final Share TASKS =
            new Share("live tasks", JobLimits.LIVE_TASKS_MAX, ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED);

    private ObjectShares() {}

    /**
     * Returns why a principal may not have more jobs or tasks. Without authentication there is nobody to reserve them for.
     *
     * @param all what the jobs of all principals take
     * @param own what those of this one take
     */
    public static Optional<Refused> refusal(
            ClusterMeta meta, String principal, Footprint all, Footprint own, Footprint more) {
        if (principal.equals(Roles.ANONYMOUS) || more.jobs() == 0) {
            return Optional.empty();
        }
        return JOBS.refusal(meta, principal, all.jobs(), own::jobs, more.jobs())
                .or(() -> TASKS.refusal(meta, principal, all.tasks(), own::tasks, more.tasks()));
    }

    /** Returns why the principal of a command may not create its secrets and services. */
    static Optional<Refused> refusal(ClusterState state, Envelope command) {
        if (!command.hasPutResources()) {
            return Optional.empty();
        }
        List<ConfigResource> put = command.getPutResources().getResourcesList();
        Stream<Secret> secrets = put.stream()
                .filter(ConfigResource::hasSecret)
                .map(ConfigResource::getSecret)
                .filter(secret -> !ResourceKinds.SECRET.in(state).containsKey(secret.getId()));
        Stream<Service> services = put.stream()
                .filter(ConfigResource::hasService)
                .map(ConfigResource::getService)
                .filter(service -> !ResourceKinds.SERVICE.in(state).containsKey(Services.key(service)));
        Kind<Secret> secretKind = new Kind<>(
                state.meta(),
                "secrets",
                SecretLimits.SECRETS_MAX,
                SecretLimits.SECRETS_PER_TENANT_MAX,
                Secret::getTenant,
                Secret::getUpdatedBy);
        Kind<Service> serviceKind = new Kind<>(
                state.meta(),
                "services",
                ServiceLimits.SERVICES_MAX,
                ServiceLimits.SERVICES_PER_TENANT_MAX,
                Service::getTenant,
                Service::getPrincipal);
        return secretKind
                .refusal(command.getPrincipal(), ResourceKinds.SECRET.in(state).values(), secrets.toList())
                .or(() -> serviceKind.refusal(
                        command.getPrincipal(), ResourceKinds.SERVICE.in(state).values(), services.toList()));
    }

    /** Returns the estimated heap of a principal's secrets and services. */
    static long resourceBytes(ClusterState state, String principal) {
        return Stream.<MessageLite>concat(
                        ResourceKinds.SECRET.in(state).values().stream()
                                .filter(secret -> Portals.credentialHolder(secret.getUpdatedBy())
                                        .equals(principal)),
                        ResourceKinds.SERVICE.in(state).values().stream()
                                .filter(service -> service.getPrincipal().equals(principal)))
                .mapToLong(HeapSize::ofEntity)
                .sum();
    }

    /** A resource kind that users create, with a limit for the cluster and one for each tenant. */
    private record Kind<T>(
            ClusterMeta meta,
            String plural,
            int max,
            int perTenantMax,
            Function<T, String> tenant,
            Function<T, String> owner) {
        Optional<Refused> refusal(String principal, Collection<T> stored, List<T> added) {
            Stream<Refused> ofTenants = added.stream()
                    .map(tenant)
                    .distinct()
                    .flatMap(name -> refusal(
                            plural + " in tenant " + name,
                            perTenantMax,
                            principal,
                            ofTenant(stored, name),
                            ofTenant(added, name).size())
                            .stream());
            return ofTenants.findFirst().or(() -> refusal(plural, max, principal, stored, added.size()));
        }

        private Optional<Refused> refusal(String what, int limit, String principal, Collection<T> stored, int more) {
            LongSupplier own = () -> stored.stream()
                    .map(owner)
                    .map(Portals::credentialHolder)
                    .filter(Portals.credentialHolder(principal)::equals)
                    .count();
            return new Share(what, limit, ErrorCode.ERROR_CODE_ILLEGAL_STATE)
                    .refusal(meta, principal, stored.size(), own, more);
        }

        private List<T> ofTenant(Collection<T> objects, String name) {
            return objects.stream()
                    .filter(object -> tenant.apply(object).equals(name))
                    .toList();
        }
    }

    private record Share(String what, int common, ErrorCode code) {
        Optional<Refused> refusal(ClusterMeta meta, String principal, long used, LongSupplier own, long more) {
            int max = Reserves.limit(meta, common);
            if (more == 0 || new SharedLimit(common, max).admits(used, own, more)) {
                return Optional.empty();
            }
            String message = what + ": " + (used + more) + " (expected: at most " + common + "; " + principal
                    + " would have " + (own.getAsLong() + more)
                    + ", and the reserve is kept for principals that have at most "
                    + Math.max(0, max - used) + ")";
            return Optional.of(Refused.of(code, message));
        }
    }
}
