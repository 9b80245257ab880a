package io.surestate.manifest.hardware;

import java.util.Locale;

/** The states of a GPU or a tray in its NVLink fabric. A tray has the last of these that one of its GPUs has. */
public enum FabricState {
    /** The GPU is attached to no NVLink switch, or is older than Hopper. */
    NONE(true),
    HEALTHY(true),
    /** The links work, but with less bandwidth or while the fabric recovers. */
    DEGRADED(true),
    /** The GPUs of the tray have registered in different cliques. */
    OTHER_CLIQUE(false),
    /** The fabric manager has not answered yet, so CUDA fails with error 802. */
    REGISTERING(false),
    /** The GPU has registered, but is in no partition of its rack. */
    NO_PARTITION(false),
    /** The registration was refused, or the GPU cannot reach its peers. */
    FAILED(false),
    /** The driver lists no GPU yet. */
    BOOTING(false);

    private final boolean takesTasks;

    FabricState(boolean takesTasks) {
        this.takesTasks = takesTasks;
    }

    public boolean takesTasks() {
        return takesTasks;
    }

    /** Returns the name that operators read and write, such as {@code no-partition}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
