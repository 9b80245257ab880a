package io.surestate.client;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.NodeSpec;
import java.util.function.ObjLongConsumer;

/** Names one resource of a node, so that capacities and claims can be added up alike. */
record ResourceKey(Kind kind, String name) {
    static final ResourceKey MEMORY = new ResourceKey(Kind.MEMORY, "");
    private static final long WHOLE_MILLI = 1_000;

    enum Kind {
        CORE,
        DEVICE,
        MEMORY,
        NIC,
        LINK,
        STORAGE,
        CONSUMABLE
    }

    static ResourceKey core(int id) {
        return new ResourceKey(Kind.CORE, Integer.toString(id));
    }

    static ResourceKey device(int ordinal) {
        return new ResourceKey(Kind.DEVICE, Integer.toString(ordinal));
    }

    static ResourceKey link(int one, int other) {
        return new ResourceKey(Kind.LINK, Math.min(one, other) + "-" + Math.max(one, other));
    }

    static ResourceKey nic(String name) {
        return new ResourceKey(Kind.NIC, name);
    }

    static ResourceKey storage(String name) {
        return new ResourceKey(Kind.STORAGE, name);
    }

    static ResourceKey consumable(String name) {
        return new ResourceKey(Kind.CONSUMABLE, name);
    }

    /** Visits what a node has. */
    static void each(NodeSpec spec, ObjLongConsumer<ResourceKey> amount) {
        amount.accept(MEMORY, spec.getMemoryBytes());
        spec.getNumaList().forEach(numa -> numa.getCoreIdsList().forEach(id -> amount.accept(core(id), WHOLE_MILLI)));
        spec.getDevicesList().forEach(it -> amount.accept(device(it.getOrdinal()), WHOLE_MILLI));
        spec.getNicsList().forEach(it -> amount.accept(nic(it.getName()), it.getBitsPerSecond()));
        spec.getLinksList()
                .forEach(it -> amount.accept(link(it.getFromOrdinal(), it.getToOrdinal()), it.getBitsPerSecond()));
        spec.getStorageList().forEach(it -> amount.accept(storage(it.getName()), it.getCapacityBytes()));
        spec.getCountablesList().forEach(it -> amount.accept(consumable(it.getName()), it.getAmount()));
    }

    /** Visits what a claim takes of its node. */
    static void each(Claim claim, ObjLongConsumer<ResourceKey> amount) {
        amount.accept(MEMORY, claim.getMemoryBytes());
        claim.getCoresList().forEach(it -> amount.accept(core(it.getCoreId()), it.getMilli()));
        claim.getDevicesList().forEach(it -> amount.accept(device(it.getOrdinal()), it.getMilli()));
        claim.getNicsList().forEach(it -> amount.accept(nic(it.getNic()), it.getBitsPerSecond()));
        claim.getLinksList()
                .forEach(it -> amount.accept(link(it.getFromOrdinal(), it.getToOrdinal()), it.getBitsPerSecond()));
        claim.getStorageList().forEach(it -> amount.accept(storage(it.getStorage()), it.getBytes()));
        claim.getCountablesList().forEach(it -> amount.accept(consumable(it.getName()), it.getAmount()));
    }
}
