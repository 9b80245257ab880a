package io.surestate.testkit.sim;

import io.surestate.api.Services;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.ResourceRef;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.ServiceVersion;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.server.ServerCore;
import io.surestate.server.api.Authorizer;
import io.surestate.server.controller.Controller;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.server.subsystem.power.PowerController;
import io.surestate.server.subsystem.service.ServiceController;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.ReadyReplicas;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executor;

/**
 * A user who keeps changing one service while faults last. Afterwards it rolls out a version that works and then a bad one. It
 * deletes the service once that has gone back to the good version, so a run ends only if the service converges. Not thread-safe.
 */
final class SimServices {
    private static final String KEY = Services.key(Authorizer.DEFAULT_TENANT, "chat");
    private static final int PAUSE_MILLIS = 12_000;
    private static final int CHECK_MILLIS = 1_000;
    private static final int GOOD_VERSIONS = 3;
    private static final int LAST_GOOD = 9;
    private static final int LAST_BAD = 10;
    private static final int STABLE_AFTER_MILLIS = 2_500;
    private static final int FOREVER_MILLIS = 80_000_000;

    private final SimWorld world;
    private final Flaw lastFlaw;
    private int version;
    private boolean hasConverged;

    private enum Flaw {
        IS_NEVER_READY(FOREVER_MILLIS),
        FAILS_EARLY(700),
        FAILS_LATE(8_000),
        FAILS_IN_MOST_REPLICAS(700);

        private final int runMillis;

        Flaw(int runMillis) {
            this.runMillis = runMillis;
        }
    }

    SimServices(SimWorld world) {
        this.world = world;
        this.lastFlaw = Flaw.values()[Math.floorMod(world.settings().seed(), Flaw.values().length)];
    }

    static Controller controller(ServerCore core, PowerController power, Executor loop) {
        return new ServiceController(
                core.controllerContext(),
                new ServiceController.Sources(
                        core.agents().telemetry().probes(),
                        List.of(core.scheduling()::blockedPreemptions, power::blockedMoves),
                        core.scheduling()::published,
                        (view, job) -> JobAdmission.admit(job, job.getTenant(), job.getPrincipal())),
                loop);
    }

    void begin() {
        if (world.faults().over()) {
            world.client().look(this::finish);
        } else {
            put(changed());
        }
        world.events()
                .after(
                        world.faults().over()
                                ? CHECK_MILLIS
                                : 1 + world.random().nextInt(PAUSE_MILLIS),
                        "",
                        this::begin);
    }

    private Service.Builder changed() {
        Random random = world.random();
        version = random.nextBoolean() ? version : random.nextInt(GOOD_VERSIONS + Flaw.values().length);
        int replicas = random.nextInt(4);
        Service.Builder service = of(version).setMinReady(random.nextInt(replicas + 1));
        service.getRolloutBuilder().setMaxSurge(service.getMinReady() == replicas ? 1 : random.nextInt(2));
        if (replicas == 0 || random.nextInt(3) > 0) {
            return service.setReplicas(replicas);
        }
        service.getScalingBuilder()
                .setMin(replicas)
                .setMax(replicas + 2)
                .addMetrics("queue")
                .setTarget(1)
                .setDownDelayMillis(3_000);
        return service;
    }

    private Optional<Flaw> flawOf(int number) {
        if (number < GOOD_VERSIONS || number == LAST_GOOD) {
            return Optional.empty();
        }
        return Optional.of(number == LAST_BAD ? lastFlaw : Flaw.values()[number - GOOD_VERSIONS]);
    }

    private Service.Builder of(int number) {
        Optional<Flaw> flaw = flawOf(number);
        Service.Builder service = Service.newBuilder()
                .setName(Services.nameOf(KEY))
                .setTenant(Authorizer.DEFAULT_TENANT)
                .setStopDelayMillis(500);
        service.getRolloutBuilder().setStableAfterMillis(STABLE_AFTER_MILLIS);
        service.getReadinessBuilder()
                .setPath(flaw.equals(Optional.of(Flaw.IS_NEVER_READY)) ? "/other" : SimProber.READY_PATH)
                .setPeriodMillis(500)
                .setFailureThreshold(2)
                .setStartupTimeoutMillis(number == LAST_GOOD ? FOREVER_MILLIS : 6_000)
                .setUnreadyTimeoutMillis(4_000);
        TaskGroup.Builder group = service.getTemplateBuilder()
                .addPorts("http")
                .setMovable(true)
                .setOnLeaseEnd(LeaseEnd.LEASE_END_STOP)
                .addGroupsBuilder()
                .setName("g")
                .setCount(number == 2 ? 2 : 1)
                .addCommand("version-" + number)
                .addEnv(EnvVar.newBuilder()
                        .setName(SimTaskScript.RUN_MILLIS)
                        .setValue(
                                Integer.toString(flaw.map(bad -> bad.runMillis).orElse(FOREVER_MILLIS))));
        if (flaw.equals(Optional.of(Flaw.FAILS_IN_MOST_REPLICAS))) {
            group.addEnvBuilder().setName(SimTaskScript.ENDLESS_ONE_IN).setValue("4");
        }
        group.getResourcesBuilder().setCpuMillicores(250);
        if (number == 1) {
            group.getResourcesBuilder()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(1);
        }
        return service;
    }

    private void put(Service.Builder service) {
        Service admitted = ResourceKinds.SERVICE.admit(service.build());
        world.events().note("put-service " + admitted.getTemplate().getGroups(0).getCommand(0));
        world.client()
                .ask(
                        Envelope.newBuilder()
                                .setPutResources(PutResources.newBuilder()
                                        .addResources(
                                                ConfigResource.newBuilder().setService(admitted))),
                        done -> world.client()
                                .look(state -> Optional.ofNullable(
                                                ReadyReplicas.services(state).get(KEY))
                                        .ifPresent(seen -> world.events()
                                                .count("service-"
                                                        + seen.getStatus().getRollout()))));
    }

    /** A put that was delayed may change or create the service again, so this goes on for ever. */
    private void finish(ClusterState state) {
        Service present = ReadyReplicas.services(state).getOrDefault(KEY, Service.getDefaultInstance());
        ServiceStatus status = present.getStatus();
        if (hasConverged) {
            delete(present);
        } else if (is(LAST_BAD, Services.version(present))) {
            followBadVersion(status);
        } else if (!is(LAST_GOOD, Services.version(present))) {
            put(of(LAST_GOOD).setReplicas(2));
        } else if (hasSucceeded(status)) {
            put(of(LAST_BAD).setReplicas(world.random().nextBoolean() ? 0 : 2));
        }
    }

    private void followBadVersion(ServiceStatus status) {
        if (status.getDesired() == 0) {
            if (status.getRollout() != RolloutState.ROLLOUT_STATE_PROGRESSING) {
                put(of(LAST_BAD).setReplicas(2));
            }
        } else if (hasSucceeded(status) && lastFlaw != Flaw.FAILS_LATE) {
            throw new AssertionError("the rollout of a version that " + lastFlaw + " has succeeded: " + status);
        } else if (status.getRollout() == RolloutState.ROLLOUT_STATE_FAILED) {
            world.events().count("service-" + status.getRollout());
            if (!is(LAST_GOOD, status.getStable())) {
                put(of(LAST_GOOD).setReplicas(2));
            } else if (status.getReady() == 2
                    && status.getReplicasList().stream()
                            .allMatch(replica ->
                                    replica.getVersion() == status.getStable().getNumber())) {
                world.events().count("service-survived-" + lastFlaw);
                hasConverged = true;
            }
        }
    }

    /** This is when {@code ssctl service rollout} exits with 0. */
    private static boolean hasSucceeded(ServiceStatus status) {
        return status.getRollout() == RolloutState.ROLLOUT_STATE_COMPLETE && status.getReady() >= status.getDesired();
    }

    private boolean is(int number, ServiceVersion seen) {
        return Services.describes(ResourceKinds.SERVICE.admit(of(number).build()), seen);
    }

    private void delete(Service present) {
        if (!present.getName().isEmpty()) {
            world.client()
                    .ask(
                            Envelope.newBuilder()
                                    .setDeleteResources(DeleteResources.newBuilder()
                                            .addResources(ResourceRef.newBuilder()
                                                    .setKind("service")
                                                    .setName(KEY))),
                            done -> world.events().count("service-converged"));
        }
    }
}
