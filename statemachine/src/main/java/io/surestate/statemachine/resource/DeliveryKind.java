package io.surestate.statemachine.resource;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;

/** The pending calls of webhooks. The events of jobs add them. The leader deletes them, and thereby bounds their number. */
public final class DeliveryKind extends ResourceKind<WebhookDelivery> {
    DeliveryKind() {
        super(
                ConfigResource.KindCase.DELIVERY,
                WebhookDelivery.class,
                WebhookDelivery.parser(),
                WebhookDelivery::getName,
                Integer.MAX_VALUE);
    }

    @Override
    public WebhookDelivery admit(WebhookDelivery delivery) {
        throw new InvalidResourceException("cannot be applied (expected: a job with notify)");
    }

    @Override
    public int level() {
        return FeatureLevels.STORED_DELIVERIES;
    }

    @Override
    public boolean isDeclarative() {
        return false;
    }

    @Override
    public Optional<WebhookDelivery> visible(ClusterState state, WebhookDelivery delivery, String tenant) {
        return Optional.of(delivery).filter(any -> tenant.isEmpty() || tenant.equals(delivery.getTenant()));
    }
}
