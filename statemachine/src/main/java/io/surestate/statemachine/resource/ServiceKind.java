package io.surestate.statemachine.resource;

import io.surestate.api.Services;
import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.ScalingPolicy;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.ServiceVersion;
import io.surestate.log.v1.Outcome;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.Reserves;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.change.CancelJobHandler;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores the services of tenants. A put numbers the version, and a deletion cancels the replicas. The service controller does
 * everything else.
 */
public final class ServiceKind extends ResourceKind<Service> {
    ServiceKind() {
        super(
                ConfigResource.KindCase.SERVICE,
                Service.class,
                Service.parser(),
                Services::key,
                ServiceLimits.SERVICES_MAX);
    }

    @Override
    public Service admit(Service service) {
        return ServiceAdmission.admit(service);
    }

    /**
     * Returns the admitted service with the default that 0.4.0 gave its omitted {@code unreadyTimeout}, if it then describes a stored
     * version. An unchanged file therefore starts no rollout after an upgrade. Only the server that takes the request runs this.
     */
    public Service withStoredDefaults(ClusterState state, Service given, Service admitted) {
        Service stored = in(state).get(nameOf(admitted));
        if (stored == null || given.getReadiness().getUnreadyTimeoutMillis() != 0) {
            return admitted;
        }
        Service.Builder kept = admitted.toBuilder();
        kept.getReadinessBuilder().setUnreadyTimeoutMillis(ServiceLimits.UNREADY_TIMEOUT_MILLIS_FIRST_DEFAULT);
        return Stream.of(Services.version(stored), stored.getStatus().getStable())
                .filter(version -> Services.restarts(admitted, version) || Services.restarts(kept.build(), version))
                .findFirst()
                .map(version -> admitted.toBuilder()
                        .setReadiness(version.getReadiness())
                        .build())
                .orElse(admitted);
    }

    @Override
    public int level() {
        return FeatureLevels.SERVICES;
    }

    @Override
    public int levelOf(Service service) {
        if (service.getTemplate().getGroupsList().stream()
                .anyMatch(group -> !group.getUpload().isEmpty())) {
            return FeatureLevels.SERVICE_UPLOADS;
        }
        return service.getRollout().getReplaceSplit() ? FeatureLevels.SPLIT_REPLICAS : level();
    }

    @Override
    public Optional<Service> visible(ClusterState state, Service service, String tenant) {
        return Optional.of(service).filter(any -> tenant.isEmpty() || tenant.equals(service.getTenant()));
    }

    @Override
    protected Service merge(StateTransaction txn, Caller caller, Optional<Service> before, Service given) {
        Service old = before.orElseGet(Service::getDefaultInstance);
        Service admitted = txn.hasLevel(FeatureLevels.SERVICE_FALLBACK)
                ? given.toBuilder().setTemplate(withRestartOf(old, given)).build()
                : given;
        Service.Builder merged = admitted.toBuilder()
                .setPrincipal(old.getPrincipal())
                .setLogin(old.getLogin())
                .setStatus(old.getStatus());
        ServiceStatus.Builder status = merged.getStatusBuilder();
        if (before.isEmpty() || !Services.describes(admitted, Services.version(old))) {
            // The stable version keeps its number, so that going back to it replaces none of its replicas.
            boolean isStable = status.hasStable() && Services.describes(admitted, status.getStable());
            if (!isStable) {
                status.setLastVersion(status.getLastVersion() + 1);
            }
            if (isStable) {
                merged.setPrincipal(status.getStable().getPrincipal())
                        .setLogin(status.getStable().getLogin());
            } else if (!txn.hasLevel(FeatureLevels.ACTING_PRINCIPALS)
                    || !Services.restarts(admitted, Services.version(old))) {
                merged.setPrincipal(caller.principal()).setLogin(admitted.getLogin());
            }
            status.setVersion(isStable ? status.getStable().getNumber() : status.getLastVersion())
                    .setRollout(RolloutState.ROLLOUT_STATE_PROGRESSING)
                    .clearFailures()
                    .clearLastFailure()
                    .clearLastFailedReplica()
                    .clearBackoffs()
                    .clearBackoffUntilMillis();
        }
        ScalingPolicy scaling = admitted.getScaling();
        status.setDesired(
                admitted.hasScaling()
                        ? Math.max(scaling.getMin(), Math.min(scaling.getMax(), status.getDesired()))
                        : admitted.getReplicas());
        return merged.build();
    }

    /** A file does not have the annotation of a restart, so applying it again would otherwise replace every replica. */
    private static JobSpec withRestartOf(Service old, Service given) {
        Optional<String> restarted = Services.restarted(given.getTemplate());
        if (restarted.isPresent()) {
            return restarted.get().equals(Services.NOT_RESTARTED)
                    ? Services.withoutRestart(given.getTemplate())
                    : given.getTemplate();
        }
        ServiceVersion stable = old.getStatus().getStable();
        return (old.getStatus().getRollout() == RolloutState.ROLLOUT_STATE_FAILED
                        ? Stream.of(stable, Services.version(old))
                        : Stream.of(Services.version(old), stable))
                .filter(version -> Services.restarts(given, version))
                .map(ServiceVersion::getTemplate)
                .findFirst()
                .orElse(given.getTemplate());
    }

    @Override
    protected Optional<Outcome> checkOwner(StateTransaction txn, Caller caller, Service present) {
        return txn.hasLevel(FeatureLevels.MEMBERS)
                        && caller.ownServicesOnly()
                        && !present.getPrincipal().equals(caller.principal())
                ? Optional.of(rejected(
                        ErrorCode.ERROR_CODE_PERMISSION_DENIED,
                        nameOf(present),
                        "belongs to " + present.getPrincipal() + " (expected: a service of " + caller.principal()
                                + ", or a new name)"))
                : Optional.empty();
    }

    @Override
    protected Service put(StateTransaction txn, Service service) {
        Service.Builder changed = service.toBuilder();
        changed.getStatusBuilder().setRevision(txn.index());
        return super.put(txn, changed.build());
    }

    @Override
    protected void onDelete(StateTransaction txn, Service deleted) {
        CancelJobHandler cancel = new CancelJobHandler();
        for (Replica replica : deleted.getStatus().getReplicasList()) {
            cancel.stopUnlessEnding(txn, replica.getJobUid(), "its service was deleted");
        }
    }

    @Override
    int objectsMax(ClusterMeta meta) {
        return Reserves.limit(meta, super.objectsMax(meta));
    }

    @Override
    protected Optional<Outcome> checkPut(ClusterState before, StateTransaction txn, List<Service> changed) {
        int max = Reserves.limit(before.meta(), ServiceLimits.SERVICES_PER_TENANT_MAX);
        return changed.stream()
                .filter(service -> !in(before).containsKey(nameOf(service)))
                .filter(service -> in(txn.state()).values().stream()
                                .filter(other -> other.getTenant().equals(service.getTenant()))
                                .count()
                        > max)
                .findFirst()
                .map(service -> rejected(
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        nameOf(service),
                        "one too many for its tenant (expected: at most " + max + "; delete some first)"));
    }
}
