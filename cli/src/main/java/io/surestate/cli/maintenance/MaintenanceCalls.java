package io.surestate.cli.maintenance;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetResourceRequest;
import io.surestate.api.v1.Maintenance;
import io.surestate.cli.resource.MaintenanceTable;
import io.surestate.client.SurestateException;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import java.util.function.Consumer;

/** Reads and changes one maintenance. */
record MaintenanceCalls(Session session, String name) {
    static final String NAME = "Name of the maintenance.";

    private static final int ATTEMPTS = 10;

    Maintenance get() {
        GetResourceRequest request = GetResourceRequest.newBuilder()
                .setKind("maintenance")
                .setName(name)
                .build();
        return session.call(ConfigurationGrpc.getGetResourceMethod(), request)
                .getResource()
                .getMaintenance();
    }

    void create(Maintenance.Builder maintenance, String requestId) {
        try {
            put(maintenance, 0, requestId);
        } catch (SurestateException refused) {
            if (refused.code() != ErrorCode.ERROR_CODE_ALREADY_EXISTS) {
                throw refused;
            }
            throw CliException.refused("ALREADY_EXISTS: maintenance " + name
                    + " (expected: a new name)\nssctl maintenance status " + name
                    + " shows it, and ssctl delete maintenance "
                    + name + " frees the name.");
        }
    }

    /** Stores the maintenance if it has this revision, or for 0 if it does not exist. */
    private void put(Maintenance.Builder maintenance, long revision, String requestId) {
        session.call(
                ConfigurationGrpc.getApplyResourcesMethod(),
                ApplyResourcesRequest.newBuilder()
                        .setHeader(session.header(requestId))
                        .addResources(ConfigResource.newBuilder()
                                .setExpectedRevision(revision)
                                .setMaintenance(maintenance.clearStatus()))
                        .build());
    }

    /** Edits a maintenance that has not finished, and starts again if somebody else has changed it meanwhile. */
    void change(Consumer<Maintenance.Builder> edit) {
        for (int attempt = 1; ; attempt++) {
            Maintenance stored = get();
            if (Maintenances.isFinished(stored) || stored.getCancelled()) {
                throw CliException.refused("ILLEGAL_STATE: maintenance " + name + " is "
                        + MaintenanceTable.phase(stored) + " (expected: one that is running, paused or failed)");
            }
            Maintenance.Builder changed = stored.toBuilder();
            edit.accept(changed);
            try {
                put(changed, stored.getRevision(), "");
                return;
            } catch (SurestateException refused) {
                if (refused.code() != ErrorCode.ERROR_CODE_GENERATION_MISMATCH || attempt == ATTEMPTS) {
                    throw refused;
                }
            }
        }
    }
}
