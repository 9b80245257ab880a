package io.surestate.agent.device;

import io.surestate.api.DeviceCondition;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.FabricState;
import io.surestate.manifest.hardware.TrayFabric;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Checks what CUDA and NCCL need beyond a healthy GPU. Sources: NVIDIA's guides to Fabric Manager and IMEX, and the manual
 * of nvidia-modprobe. Not thread-safe.
 */
public final class NvidiaReadiness implements Readiness {
    private static final String UVM = "/dev/nvidia-uvm";
    private static final String CHANNEL = "/dev/nvidia-caps-imex-channels/channel0";
    private static final String START_FABRIC_MANAGER = "start nvidia-fabricmanager, of the driver's version";

    private final Path root;
    private final Program modprobe;
    private final Supplier<String> containerProblem;
    private final DaemonProcess imex;
    private final DaemonProcess fabricManager;

    /**
     * @param root the node's root directory
     * @param containerProblem why a container would get no driver; empty = it would, or the node runs none
     */
    public NvidiaReadiness(Path root, Program.Bounds bounds, Supplier<String> containerProblem) {
        this.root = root;
        this.modprobe = new Program("nvidia-modprobe", bounds);
        this.containerProblem = containerProblem;
        this.imex = new DaemonProcess(root.resolve("proc"), "nvidia-imex");
        this.fabricManager = new DaemonProcess(root.resolve("proc"), "nv-fabricmanager");
    }

    @Override
    public Map<DeviceCondition, Supplier<String>> checks(NodeSpec devices, DeviceSource.Finding finding) {
        // Under WSL, for one, nvidia-smi lists GPUs that have none of the Linux driver's files.
        boolean driver = devices.getDevicesList().stream()
                .anyMatch(gpu -> gpu.getFilesList().contains(UVM));
        if (!(finding instanceof DeviceSource.Found found)) {
            return Map.of(DeviceCondition.NVIDIA_DRIVER, () -> driver ? notListed(finding) : "");
        }
        return Map.of(
                DeviceCondition.NVIDIA_DRIVER, () -> "",
                DeviceCondition.NVLINK_FABRIC, () -> fabric(found),
                DeviceCondition.NVIDIA_UVM, () -> driver ? uvm() : "",
                DeviceCondition.IMEX, () -> driver && devices.getDomainsCount() > 0 ? imex() : "",
                DeviceCondition.CDI, () -> driver ? containerProblem.get() : "");
    }

    /** If the tool blames single GPUs, those are quarantined and the others work. */
    private static String notListed(DeviceSource.Finding finding) {
        return finding instanceof DeviceSource.Failed failed && !failed.faults().isEmpty()
                ? ""
                : "nvidia-smi has not listed the GPUs; if this lasts, run it by hand, and reload the driver or reboot";
    }

    private String fabric(DeviceSource.Found found) {
        TrayFabric tray = TrayFabric.of(found.part(), found.readings());
        if (!tray.state().takesTasks()) {
            return tray.problem();
        }
        // GPUs before Hopper report no state, and need Fabric Manager all the same.
        boolean stateless = tray.state() == FabricState.NONE
                && found.readings().stream().anyMatch(reading -> reading.fault().isEmpty());
        return stateless && hasSwitches() && !fabricManager.runs()
                ? "the node has NVSwitches, and Fabric Manager does not run; " + START_FABRIC_MANAGER
                : "";
    }

    private boolean hasSwitches() {
        String[] switches =
                root.resolve("proc/driver/nvidia-nvswitch/devices").toFile().list();
        return switches != null && switches.length > 0;
    }

    /** CUDA would load the module through a set-user-ID program, which gains a task nothing, so the agent does. */
    private String uvm() {
        if (!exists(UVM)) {
            var _ = modprobe.run(List.of("--unified-memory", "--create-nvidia-device-file=0"));
        }
        return exists(UVM) ? "" : UVM + " is missing; run nvidia-modprobe -u -c 0 as root, and at each boot";
    }

    /** In an NVLink domain, NCCL fails without IMEX instead of falling back to the network. */
    private String imex() {
        if (!exists(CHANNEL)) {
            return CHANNEL + " is missing; load the nvidia module with NVreg_CreateImexChannel0=1";
        }
        return imex.runs()
                ? ""
                : "the IMEX daemon does not run; list the domain's nodes in /etc/nvidia-imex/nodes_config.cfg, and start nvidia-imex";
    }

    private boolean exists(String file) {
        return Files.exists(root.resolve(file.substring(1)));
    }
}
