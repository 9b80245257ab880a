package io.surestate.agent.device;

import io.surestate.daemon.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Assembles one source for each supported vendor. */
public final class VendorSources {
    private VendorSources() {}

    /** The checks of these sources, by their names. */
    public static Map<String, Readiness> readiness(Readiness nvidia, Readiness ascend) {
        return Map.of(SmiSource.Tool.NVIDIA.program(), nvidia, SmiSource.Tool.ASCEND.program(), ascend);
    }

    /** Returns NVIDIA's among the sources of a node. */
    public static DeviceSource nvidia(List<DeviceSource> sources) {
        return sources.stream()
                .filter(NvidiaSource.class::isInstance)
                .findFirst()
                .orElseThrow();
    }

    /** NVIDIA, AMD and Ascend, in this order. */
    public static List<DeviceSource> all(Program.Bounds bounds, KernelView kernel) {
        return List.of(
                new NvidiaSource(bounds, kernel),
                new AmdSource(bounds, kernel),
                new AscendSource(bounds, kernel, Path.of("/etc/hccn.conf")));
    }
}
