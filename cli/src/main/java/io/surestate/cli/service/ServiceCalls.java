package io.surestate.cli.service;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ResourceAction;
import io.surestate.api.v1.Service;
import io.surestate.command.cluster.StoredResources;
import io.surestate.command.connect.Session;
import java.util.List;
import java.util.function.UnaryOperator;

/** Reads and changes one service, named as {@code NAME} or {@code TENANT/NAME}. */
record ServiceCalls(Session session, String name) {
    static final String NAME = "Service name, or TENANT/NAME.";

    private static StoredResources stored(Session session) {
        return new StoredResources(session, "service");
    }

    static List<Service> all(Session session) {
        return stored(session).list().stream().map(ConfigResource::getService).toList();
    }

    Service get() {
        return stored(session).get(session.tenant(), name).getService();
    }

    /** Applies an edit of the stored service, and starts again if somebody else has changed it meanwhile. */
    ResourceAction change(UnaryOperator<Service> edit) {
        return stored(session)
                .change(
                        session.tenant(),
                        name,
                        found -> ConfigResource.newBuilder()
                                .setExpectedRevision(found.getService().getRevision())
                                .setService(edit.apply(found.getService()).toBuilder()
                                        .clearStatus()));
    }
}
