package io.surestate.bench.faults.inject;

import io.grpc.MethodDescriptor;
import io.surestate.api.v1.AddServerRequest;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.RemoveServerRequest;
import io.surestate.api.v1.ServerRole;
import io.surestate.bench.faults.testbed.Shell;
import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.client.Endpoint;
import io.surestate.client.SurestateException;
import io.surestate.testkit.cluster.Api;
import java.time.Duration;
import java.util.Optional;

/** Replaces a server as the manual says: it is removed, loses its data, and is added again. Each poll tries the next step. */
final class ServerReplacement implements Injection {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Scene scene;
    private final Api api;
    private boolean removed;
    private boolean added;

    ServerReplacement(Scene scene) {
        this.scene = scene;
        api = scene.testbed().impatientApi();
    }

    @Override
    public boolean hasTakenEffect() {
        try {
            if (!removed) {
                remove();
            } else if (!added) {
                add();
            }
            return added;
        } catch (SurestateException notNow) {
            return false;
        }
    }

    private void remove() {
        call(
                ClusterGrpc.getRemoveServerMethod(),
                RemoveServerRequest.newBuilder().setServerId(scene.target()).build());
        removed = true;
        scene.supervisor().kill(scene.target());
        Shell.run("find", scene.disk().directory(), "-mindepth", 1, "-delete");
        scene.supervisor().join(scene.target());
    }

    private void add() {
        Endpoint address = scene.testbed().layout().endpoint(Testbed.SERVERS.indexOf(scene.target()));
        ServerRole role = call(
                        ClusterGrpc.getAddServerMethod(),
                        AddServerRequest.newBuilder()
                                .setClientAddress(address.toString())
                                .build())
                .getServer()
                .getRole();
        added = role != ServerRole.SERVER_ROLE_WAITING && role != ServerRole.SERVER_ROLE_JOINING;
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return api.client().call(method, request, Duration.ofSeconds(2));
    }

    @Override
    public Optional<String> heal() {
        scene.testbed().await(PATIENCE, this::hasTakenEffect);
        api.close();
        return Optional.of("removed, emptied and added again").filter(text -> added);
    }
}
