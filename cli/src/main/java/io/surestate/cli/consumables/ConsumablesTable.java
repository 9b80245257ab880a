package io.surestate.cli.consumables;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.CountableUse;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.SetCountableRequest;
import io.surestate.command.connect.Session;
import java.util.List;

/** Reads and updates the cluster's consumable resources. */
final class ConsumablesTable {
    private final Session session;

    ConsumablesTable(Session session) {
        this.session = session;
    }

    List<CountableUse> list() {
        return session.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance())
                .getCountablesList();
    }

    void set(Countable consumable, String requestId) {
        send(SetCountableRequest.newBuilder().setCountable(consumable), requestId);
    }

    void remove(String name, String requestId) {
        send(
                SetCountableRequest.newBuilder()
                        .setCountable(Countable.newBuilder().setName(name))
                        .setRemove(true),
                requestId);
    }

    private void send(SetCountableRequest.Builder request, String requestId) {
        session.call(
                ClusterGrpc.getSetCountableMethod(),
                request.setHeader(session.header(requestId)).build());
    }
}
