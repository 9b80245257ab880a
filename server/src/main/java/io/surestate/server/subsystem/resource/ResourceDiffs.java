package io.surestate.server.subsystem.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DiffResourcesResponse;
import io.surestate.api.v1.ResourceAction;
import io.surestate.api.v1.ResourceDiff;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutResources;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Visibility;
import io.surestate.server.api.VisibleResources;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.ApplyContext;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.resource.ResourceHandler;
import io.surestate.statemachine.resource.ResourceKind;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.Optional;

/** Finds what a put would change, by deciding it on a view. */
final class ResourceDiffs {
    private ResourceDiffs() {}

    /** For the current caller; refuses what the put would refuse. */
    static DiffResourcesResponse of(StateView view, List<ConfigResource> admitted) {
        ClusterState before = view.state();
        long now = System.currentTimeMillis();
        StateTransaction txn = new StateTransaction(
                before,
                new ApplyContext(
                        view.revision() + 1, view.term(), now - before.meta().getWallOffsetMillis(), now, 0));
        Outcome outcome = new ResourceHandler()
                .put(
                        txn,
                        new Caller(
                                "",
                                Callers.current().getPrincipal(),
                                Visibility.current().isMember(),
                                false),
                        PutResources.newBuilder().addAllResources(admitted).build());
        if (outcome.hasRejected()) {
            throw Refused.of(
                    outcome.getRejected().getCode(), outcome.getRejected().getMessage());
        }
        VisibleResources visible = VisibleResources.all();
        DiffResourcesResponse.Builder response =
                DiffResourcesResponse.newBuilder().setRevision(view.revision());
        for (int i = 0; i < admitted.size(); i++) {
            if (outcome.getResources().getActions(i) != ResourceAction.RESOURCE_ACTION_UNCHANGED) {
                ResourceDiff.Builder diff = response.addDiffsBuilder();
                shown(visible, before, admitted.get(i)).ifPresent(diff::setBefore);
                shown(visible, txn.state(), admitted.get(i)).ifPresent(diff::setAfter);
            }
        }
        return response.build();
    }

    private static Optional<ConfigResource> shown(
            VisibleResources visible, ClusterState state, ConfigResource resource) {
        ResourceKind<?> kind = ResourceKinds.of(resource).orElseThrow();
        return Optional.ofNullable(kind.in(state).get(ConfigResources.name(resource)))
                .flatMap(object -> visible.shown(state, kind.id(), object));
    }
}
