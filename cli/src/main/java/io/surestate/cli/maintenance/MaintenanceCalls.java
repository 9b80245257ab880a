package io.surestate.cli.maintenance;

import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Maintenance;
import io.surestate.cli.resource.MaintenanceTable;
import io.surestate.client.SurestateException;
import io.surestate.command.CliException;
import io.surestate.command.cluster.StoredResources;
import io.surestate.command.connect.Session;
import java.util.List;
import java.util.function.Consumer;

/** Reads and changes one maintenance. */
record MaintenanceCalls(Session session, String name) {
    static final String NAME = "Name of the maintenance.";

    private static StoredResources stored(Session session) {
        return new StoredResources(session, "maintenance");
    }

    static List<Maintenance> all(Session session) {
        return stored(session).list().stream()
                .map(ConfigResource::getMaintenance)
                .toList();
    }

    Maintenance get() {
        return stored(session).get("", name).getMaintenance();
    }

    void create(Maintenance.Builder maintenance, String requestId) {
        try {
            stored(session).put(expecting(0, maintenance), requestId);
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

    /** A revision of 0 expects that the maintenance does not exist. */
    private static ConfigResource.Builder expecting(long revision, Maintenance.Builder maintenance) {
        return ConfigResource.newBuilder().setExpectedRevision(revision).setMaintenance(maintenance.clearStatus());
    }

    /** Edits a maintenance that has not finished, and starts again if somebody else has changed it meanwhile. */
    void change(Consumer<Maintenance.Builder> edit) {
        stored(session).change("", name, found -> {
            Maintenance present = found.getMaintenance();
            if (Maintenances.isFinished(present) || present.getCancelled()) {
                throw CliException.refused("ILLEGAL_STATE: maintenance " + name + " is "
                        + MaintenanceTable.phase(present) + " (expected: one that is running, paused or failed)");
            }
            Maintenance.Builder changed = present.toBuilder();
            edit.accept(changed);
            return expecting(present.getRevision(), changed);
        });
    }
}
