package io.surestate.server.subsystem.settings;

import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.ConfigResource;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.statemachine.resource.ResourceKinds;

/** Puts pending settings into effect; {@link io.surestate.statemachine.resource.SettingsKind} says why that is a step of its own. */
final class SettingsController implements Controller {
    private final ControllerContext context;
    private boolean inFlight;

    SettingsController(ControllerContext context) {
        this.context = context;
    }

    @Override
    public void begin(long term) {
        inFlight = false;
    }

    @Override
    public void poll() {
        if (!inFlight) {
            ResourceKinds.SETTINGS.pending(context.views().newest().state()).ifPresent(this::activate);
        }
    }

    private void activate(ClusterSettings pending) {
        inFlight = true;
        ConfigResource.Builder active = ResourceKinds.SETTINGS
                .wrap(pending.toBuilder().clearPending().build())
                .setExpectedRevision(pending.getRevision());
        context.proposals()
                .propose(
                        Envelope.newBuilder()
                                .setPutResources(PutResources.newBuilder().addResources(active)),
                        (outcome, failure) -> inFlight = false);
    }

    @Override
    public void end() {
        inFlight = false;
    }
}
