package io.surestate.agent.discovery;

import io.surestate.api.v1.Nic;
import io.surestate.daemon.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the offloads of NICs among the features that {@code ethtool} shows as on (Linux, Documentation/networking). Stateless. */
public final class EthtoolFeatures {
    private static final Pattern ON = Pattern.compile("(?m)^\\s*([\\w-]+): on\\b");
    private static final List<String> CRYPTO = List.of("tls-hw-tx-offload", "esp-hw-offload", "macsec-hw-offload");
    /** Nearly every NIC segments tunnels; one that also runs flow rules can switch the overlay itself. */
    private static final List<String> OVERLAY = List.of("tx-udp_tnl-segmentation", "hw-tc-offload");

    private EthtoolFeatures() {}

    /** The NICs with their capabilities; one that is not on PCI, or for which the tool fails, gets none. May block. */
    public static List<Nic> addTo(List<Nic> nics, Program ethtool) {
        return nics.stream()
                .map(nic -> !nic.getPciAddress().isEmpty()
                                && ethtool.run(List.of("--show-features", nic.getName()))
                                        instanceof Program.Output output
                        ? nic.toBuilder()
                                .addAllCapabilities(capabilities(output.text()))
                                .build()
                        : nic)
                .toList();
    }

    private static List<String> capabilities(String features) {
        Set<String> on =
                ON.matcher(features).results().map(line -> line.group(1)).collect(Collectors.toSet());
        List<String> found = new ArrayList<>();
        if (CRYPTO.stream().anyMatch(on::contains)) {
            found.add("crypto");
        }
        if (on.containsAll(OVERLAY)) {
            found.add("overlay");
        }
        return found;
    }
}
