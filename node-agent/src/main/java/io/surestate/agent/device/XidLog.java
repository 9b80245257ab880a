package io.surestate.agent.device;

import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds GPU faults from NVIDIA's Xid and SXid errors in the kernel log, and remembers them when their lines are
 * overwritten. After Xid 154, the state reported by {@code nvidia-smi}
 * takes precedence. Not thread-safe.
 */
public final class XidLog {
    /**
     * Only a reset of the GPU or of the machine helps. Source: NVIDIA, "Xid Errors", catalog for Ampere and newer, immediate actions RESET_GPU and RESTART_BM,
     * without 109, which NVIDIA's plug-in for Kubernetes counts among the errors of programs.
     */
    private static final Set<Integer> BROKEN = Set.of(46, 62, 64, 79, 95, 110, 119, 120, 136, 140, 143, 155, 156, 158);

    private static final int RECOVERY_ACTION = 154;
    private static final String LOADED = "NVRM: loading NVIDIA UNIX";
    /** Priorities from 8 on are of programs, not of the kernel. */
    private static final String KERNEL = "^<[0-7]>(?:\\[[^]]*] ?)+";

    private static final Pattern XID = Pattern.compile(
            KERNEL + "NVRM: Xid \\((?:PCI:)?(\\p{XDigit}+:\\p{XDigit}+:\\p{XDigit}+)(?: [^)]*)?\\): (\\d{1,4})\\b.*");
    private static final Pattern FATAL_SXID =
            Pattern.compile(KERNEL + "nvidia-nvswitch\\d+: SXid \\([^)]*\\): (\\d{1,6}), Fatal\\b.*");

    private final Program dmesg;
    private final Map<String, String> faults = new HashMap<>();
    private String lastLine = "";
    private int lastLength;

    /** @param dmesg of the system; without the right to read the log it fails, and nothing is known */
    public XidLog(Program dmesg) {
        this.dmesg = dmesg;
    }

    /** Why devices must not be allocated, by PCI address without the function; asks only where the node has such devices. */
    public Map<String, String> faults(NodeSpec node) {
        List<String> gpus = node.getDevicesList().stream()
                .filter(device -> device.getVendor().equals("NVIDIA"))
                .map(device -> device.getPciAddress().replaceFirst("\\.\\d$", ""))
                .toList();
        if (!gpus.isEmpty() && dmesg.run(List.of("-r")) instanceof Program.Output output) {
            String log = output.text().strip();
            if (wasCleared(log)) {
                faults.clear();
            }
            lastLine = log.substring(log.lastIndexOf('\n') + 1);
            lastLength = log.length();
            log.lines()
                    .filter(line -> line.contains("NVRM: ") || line.contains("SXid"))
                    .forEach(line -> read(line, gpus));
        }
        return Map.copyOf(faults);
    }

    /** A flood of messages also removes the last known line, but it leaves the buffer full. */
    private boolean wasCleared(String log) {
        return log.length() < lastLength / 2 && !log.contains(lastLine);
    }

    private void read(String line, List<String> gpus) {
        Matcher xid = XID.matcher(line);
        Matcher sxid = FATAL_SXID.matcher(line);
        if (line.contains(LOADED)) {
            faults.clear();
        } else if (xid.matches()) {
            String address = xid.group(1).toLowerCase(Locale.ROOT);
            int number = Integer.parseInt(xid.group(2));
            if (BROKEN.contains(number)) {
                faults.put(address, "xid " + number + " in the kernel's log; after a reset of the GPU: dmesg --clear");
            } else if (number == RECOVERY_ACTION) {
                faults.computeIfPresent(address, (same, fault) -> fault.startsWith("sxid") ? fault : null);
            }
        } else if (sxid.matches()) {
            // The line names a port of the switch, not the GPUs whose traffic passes it.
            String fault = "sxid " + sxid.group(1)
                    + " of an NVSwitch in the kernel's log; after a reset of all GPUs and switches: dmesg --clear";
            gpus.forEach(address -> faults.put(address, fault));
        }
    }
}
