package io.surestate.server.subsystem.attestation;

import io.surestate.api.v1.ConfigResource;
import io.surestate.server.attestation.Verifier;
import io.surestate.server.controller.Controller;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.node.session.AgentHub;
import io.surestate.statemachine.resource.ResourceKinds;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/** Remote attestation of nodes. Its thread starts with the first evidence, for which there must be a policy. */
public final class AttestationSubsystem implements Subsystem {
    private static final int WAITING_MAX = 256;

    private final AttestationController controller;

    public AttestationSubsystem(ServerContext server, AgentHub agents) {
        controller = new AttestationController(
                server.controllers(),
                agents,
                Verifier::verify,
                server.threads().worker("surestate-attestation", WAITING_MAX),
                new SecureRandom());
        agents.onEvidence(controller::received);
        server.meters()
                .collect(samples -> CollateralMetrics.sample(
                        ResourceKinds.ATTESTATION
                                .in(server.controllers().views().newest().state())
                                .values(),
                        controller.collateralExpiries(),
                        samples));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(controller);
    }

    @Override
    public Optional<String> problem(ConfigResource resource) {
        return resource.hasAttestation() ? Verifier.problem(resource.getAttestation()) : Optional.empty();
    }
}
