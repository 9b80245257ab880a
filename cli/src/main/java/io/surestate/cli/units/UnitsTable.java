package io.surestate.cli.units;

import io.surestate.api.v1.AcceleratorModel;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.SetAcceleratorRequest;
import io.surestate.command.connect.Session;
import java.util.List;

/** Reads and updates the accelerator performance table. */
final class UnitsTable {
    private final Session session;

    UnitsTable(Session session) {
        this.session = session;
    }

    List<AcceleratorModel> list() {
        return session.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
                .getMeta()
                .getAcceleratorsList();
    }

    void set(AcceleratorModel accelerator, String requestId) {
        session.call(
                ClusterGrpc.getSetAcceleratorMethod(),
                SetAcceleratorRequest.newBuilder()
                        .setHeader(session.header(requestId))
                        .setAccelerator(accelerator)
                        .build());
    }
}
