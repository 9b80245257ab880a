package io.surestate.cli.service;

import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetResourceRequest;
import io.surestate.api.v1.ResourceAction;
import io.surestate.api.v1.Service;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.util.function.UnaryOperator;

/** Reads and changes one service, named as {@code NAME} or {@code TENANT/NAME}. */
record ServiceCalls(Session session, String name) {
    static final String NAME = "Service name, or TENANT/NAME.";

    private static final int ATTEMPTS = 10;

    Service get() {
        GetResourceRequest request = GetResourceRequest.newBuilder()
                .setKind("service")
                .setName(name)
                .setTenant(session.tenant())
                .build();
        return session.call(ConfigurationGrpc.getGetResourceMethod(), request)
                .getResource()
                .getService();
    }

    /** Applies an edit of the stored service, and starts again if somebody else has changed it meanwhile. */
    ResourceAction change(UnaryOperator<Service> edit) {
        for (int attempt = 1; ; attempt++) {
            Service stored = get();
            ApplyResourcesRequest request = ApplyResourcesRequest.newBuilder()
                    .setHeader(session.header(""))
                    .addResources(ConfigResource.newBuilder()
                            .setExpectedRevision(stored.getRevision())
                            .setService(edit.apply(stored).toBuilder().clearStatus()))
                    .build();
            try {
                return session.call(ConfigurationGrpc.getApplyResourcesMethod(), request)
                        .getResults(0)
                        .getAction();
            } catch (SurestateException refused) {
                if (refused.code() != ErrorCode.ERROR_CODE_GENERATION_MISMATCH || attempt == ATTEMPTS) {
                    throw refused;
                }
            }
        }
    }
}
