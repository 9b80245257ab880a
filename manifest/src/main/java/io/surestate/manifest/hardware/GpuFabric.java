package io.surestate.manifest.hardware;

/**
 * Describes one GPU's registration with its NVLink fabric.
 *
 * @param domain is the cluster UUID and the clique of a completed registration, or empty if it names none
 * @param detail is the cause of the state; if the GPU takes no tasks, it continues the words "GPU 2" and names a remedy
 * @param rated says whether the driver reports the fabric's health, which it does not on Hopper
 * @param missingLinks says which share of its NVLinks is inactive, if the GPU takes tasks all the same
 */
public record GpuFabric(FabricState state, String domain, String detail, boolean rated, String missingLinks) {
    public static final GpuFabric NONE = new GpuFabric(FabricState.NONE, "", "", false, "");

    public GpuFabric in(FabricState other, String cause) {
        return new GpuFabric(other, domain, cause, rated, missingLinks);
    }

    /** Returns the GPU with fewer links, which degrades it if it is in a fabric. */
    public GpuFabric lacking(String links) {
        return new GpuFabric(state == FabricState.NONE ? state : FabricState.DEGRADED, domain, detail, rated, links);
    }
}
