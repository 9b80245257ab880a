package io.surestate.api.step;

/**
 * Names bytes of a job's file of slots. Each stands for a CPU or a device, and an srun locks it while its step has that. Released sruns
 * know this layout, so it must not change.
 */
public record SlotRange(long start, long size) {
    /** Whoever searches for free slots or takes a step number locks this byte meanwhile. */
    public static final SlotRange MUTEX = new SlotRange(0, 1);

    public static final SlotRange ALL_SLOTS = new SlotRange(1, 1L << 52);

    /** Each node has so many bytes for its CPUs, and then as many for its devices. */
    private static final long PER_KIND = 1 << 20;

    public static SlotRange ofNode(int node) {
        return new SlotRange(1 + 2 * PER_KIND * node, 2 * PER_KIND);
    }

    public static SlotRange ofCpus(int node, int count) {
        return new SlotRange(ofNode(node).start(), count);
    }

    public static SlotRange ofDevices(int node, int first, int count) {
        return new SlotRange(ofNode(node).start() + PER_KIND + first, count);
    }

    public static SlotRange read(WordReader in) {
        return new SlotRange(in.number(0, ALL_SLOTS.size), in.number(1, ALL_SLOTS.size));
    }

    public String text() {
        return start + " " + size;
    }
}
