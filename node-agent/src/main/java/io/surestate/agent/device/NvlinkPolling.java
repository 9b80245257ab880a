package io.surestate.agent.device;

import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.FabricState;
import io.surestate.manifest.hardware.NvlinkStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the status of the NVLinks in every third poll, and whenever the state of a GPU in its fabric changes.
 * It is not thread-safe.
 */
final class NvlinkPolling {
    static final int POLLS_BETWEEN_READINGS = 3;

    private final NvidiaSmi tool;
    private Map<String, NvlinkStatus> status = Map.of();
    private List<FabricState> states = List.of();
    private int pollsToSkip;

    NvlinkPolling(NvidiaSmi tool) {
        this.tool = tool;
    }

    /** Takes the readings of one poll, and returns whether the links between the GPUs may have changed. */
    boolean poll(List<DeviceReading> readings) {
        List<FabricState> now =
                readings.stream().map(reading -> reading.fabric().state()).toList();
        boolean sameStates = now.equals(states);
        states = now;
        if (now.isEmpty() || (sameStates && --pollsToSkip > 0)) {
            return false;
        }
        pollsToSkip = POLLS_BETWEEN_READINGS;
        Map<String, NvlinkStatus> before = status;
        Program.Result result = tool.query(NvlinkStatus.ARGUMENTS);
        // A query that fails says nothing of the GPUs that it omits.
        Map<String, NvlinkStatus> read = new HashMap<>(result instanceof Program.Output ? Map.of() : before);
        read.putAll(NvlinkStatus.read(SmiSource.printed(result).text()));
        status = Map.copyOf(read);
        return !sameStates || !status.equals(before);
    }

    /** Returns the last status of each GPU, by its UUID. */
    Map<String, NvlinkStatus> status() {
        return status;
    }
}
