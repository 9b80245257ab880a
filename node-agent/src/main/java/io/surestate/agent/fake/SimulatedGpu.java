package io.surestate.agent.fake;

import io.surestate.api.v1.Device;
import io.surestate.manifest.hardware.NvlinkStatus;

/**
 * Stands in for NVIDIA's driver on one GPU of a simulated tray.
 *
 * @param state is a word of a {@link TrayFile}
 * @param links is the number of active NVLinks
 */
record SimulatedGpu(String state, long clique, int links, boolean memoryLeft, boolean fault) {
    static final int LINKS = 18;

    static SimulatedGpu healthy(long clique) {
        return new SimulatedGpu("healthy", clique, LINKS, false, false);
    }

    SimulatedGpu with(String word, long number) {
        return switch (word) {
            case "clique" -> new SimulatedGpu(state, number, links, memoryLeft, fault);
            case "links" -> new SimulatedGpu(state, clique, (int) number, memoryLeft, fault);
            case "memory-left" -> new SimulatedGpu(state, clique, links, true, fault);
            case "fault" -> new SimulatedGpu(state, clique, links, memoryLeft, true);
            default -> new SimulatedGpu(word, clique, links, memoryLeft, fault);
        };
    }

    NvlinkStatus linkStatus() {
        return new NvlinkStatus(links, LINKS - links);
    }

    /** Returns its element in the output of {@code nvidia-smi -q -x}. */
    String xml(Device device, String clusterUuid) {
        return "<gpu id='0000:0" + device.getOrdinal() + ":00.0'><product_name>" + device.getModel()
                + "</product_name><uuid>" + device.getHardwareId() + "</uuid><gpu_recovery_action>"
                + (fault ? "Reset" : "None") + "</gpu_recovery_action><fabric>" + fabric(clusterUuid)
                + "</fabric></gpu>";
    }

    private String fabric(String clusterUuid) {
        String registered = "<state>Completed</state><status>Success</status><cliqueId>" + clique
                + "</cliqueId><clusterUuid>" + clusterUuid + "</clusterUuid>";
        return switch (state) {
            case "registering" -> "<state>In Progress</state>";
            case "failed" -> "<state>Completed</state><status>Insufficient Resources</status>";
            case "degraded" ->
                registered + "<health><summary>Limited Capacity</summary><bandwidth>Degraded</bandwidth></health>";
            case "no-partition" ->
                registered + "<health><summary>Unhealthy</summary>"
                        + "<incorrect_configuration>No Partition</incorrect_configuration></health>";
            default -> registered + "<health><summary>Healthy</summary></health>";
        };
    }
}
