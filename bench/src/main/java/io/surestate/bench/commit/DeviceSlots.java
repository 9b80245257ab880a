package io.surestate.bench.commit;

import io.surestate.bench.harness.BenchmarkFailed;
import java.util.ArrayList;
import java.util.List;

/** Gives each worker of a ledger load its own devices, on as many different nodes as possible. Not thread-safe. */
public final class DeviceSlots {
    public static final int NODES = 64;
    static final int DEVICES_PER_NODE = 8;

    /** A device, by the index of its node. */
    public record Slot(int node, int ordinal) {}

    private int taken;

    public List<Slot> take(int count) {
        if (taken + count > NODES * DEVICES_PER_NODE) {
            throw new BenchmarkFailed(
                    "devices: " + (taken + count) + " (expected: at most " + NODES * DEVICES_PER_NODE + ")");
        }
        List<Slot> slots = new ArrayList<>();
        for (; slots.size() < count; taken++) {
            slots.add(new Slot(taken % NODES, taken / NODES));
        }
        return slots;
    }
}
