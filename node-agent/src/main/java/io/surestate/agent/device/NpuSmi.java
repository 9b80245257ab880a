package io.surestate.agent.device;

import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.DeviceReading;
import java.util.ArrayList;
import java.util.List;

/** Asks {@code npu-smi} about one chip. */
record NpuSmi(Program program) {
    /** The tool of the Ascend 950 refuses {@code -c} (https://github.com/SwanHubX/SwanLab/pull/1719). */
    Program.Result query(String type, DeviceReading.Chip chip) {
        List<String> arguments = new ArrayList<>(List.of("info", "-t", type, "-i", chip.card()));
        if (!chip.chip().isEmpty()) {
            arguments.addAll(List.of("-c", chip.chip()));
        }
        return program.run(arguments);
    }
}
