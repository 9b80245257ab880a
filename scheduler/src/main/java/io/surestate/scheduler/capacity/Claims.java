package io.surestate.scheduler.capacity;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.NicShare;
import io.surestate.api.v1.StorageShare;

/** Converts fits, which address a row by position, to the claims of the API. Pure. */
public final class Claims {
    private Claims() {}

    /** Converts a fit to a claim, which names cores by id and devices by ordinal. */
    public static Claim of(NodeRow node, Fit fit) {
        Claim.Builder claim = Claim.newBuilder().setMemoryBytes(fit.memoryBytes());
        for (int i = 0; i < fit.coreCount(); i++) {
            claim.addCores(CoreShare.newBuilder().setCoreId(fit.coreId(i)).setMilli(fit.coreMilli(i)));
        }
        for (int i = 0; i < fit.deviceCount(); i++) {
            claim.addDevices(DeviceShare.newBuilder()
                    .setOrdinal(node.deviceOrdinal(fit.devicePosition(i)))
                    .setMilli(fit.deviceMilli(i)));
        }
        for (ConsumableShare share : fit.named()) {
            Consumable resource = node.named().at(share.at());
            switch (resource.kind()) {
                case NIC ->
                    claim.addNics(NicShare.newBuilder().setNic(resource.name()).setBitsPerSecond(share.amount()));
                case STORAGE ->
                    claim.addStorage(StorageShare.newBuilder()
                            .setStorage(resource.name())
                            .setBytes(share.amount()));
                case GENERIC ->
                    claim.addCountables(
                            Countable.newBuilder().setName(resource.name()).setAmount(share.amount()));
            }
        }
        return claim.build();
    }
}
