package io.surestate.agent.device;

import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.AmdSmiJson;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HardwareSource;
import java.util.List;

/** AMD GPUs from {@code rocm-smi}, or from {@code amd-smi} where that is not installed. Not thread-safe. */
final class AmdSource implements DeviceSource {
    private static final List<String> METRICS =
            List.of("metric", "--usage", "--mem-usage", "--power", "--clock", "--temperature", "--json");

    private final Program program;
    private final DeviceSource rocmSmi;
    private final DeviceSource amdSmi;
    private final AmdHealth health;

    AmdSource(Program.Bounds bounds, KernelView kernel) {
        program = new Program("amd-smi", bounds);
        health = new AmdHealth(program);
        amdSmi = new SmiSource(SmiSource.Tool.AMD_SMI, program, kernel);
        rocmSmi = new SmiSource(SmiSource.Tool.AMD, new Program("rocm-smi", bounds), kernel);
    }

    /** The same for both tools, because device numbers are stored under it. */
    @Override
    public String name() {
        return rocmSmi.name();
    }

    @Override
    public Finding refresh() {
        Finding finding = list();
        return finding instanceof Found found && found.part().getDevicesCount() > 0 ? health.addTo(found) : finding;
    }

    private Finding list() {
        Finding finding = rocmSmi.refresh();
        if (!(finding instanceof Absent)) {
            return finding;
        }
        finding = amdSmi.refresh();
        return finding instanceof Found found && found.part().getDevicesCount() > 0 ? withMetrics(found) : finding;
    }

    /** Metrics are optional: the GPUs are usable without them. */
    private Found withMetrics(Found found) {
        if (!(program.run(METRICS) instanceof Program.Output output)) {
            return found;
        }
        try {
            List<DeviceReading> readings = AmdSmiJson.metrics(new HardwareSource("amd-smi metric", output.text(), ""));
            return readings.size() == found.part().getDevicesCount()
                    ? new Found(found.part(), readings, found.trouble())
                    : found;
        } catch (HardwareException unreadable) {
            return found;
        }
    }
}
