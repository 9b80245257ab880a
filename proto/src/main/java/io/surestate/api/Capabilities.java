package io.surestate.api;

import io.surestate.api.v1.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a DPU or a smart NIC offloads, such as {@code crypto}, {@code overlay} or {@code all-reduce}. Pure. */
public final class Capabilities {
    /** Followed by a capability, the label of a node that has a NIC with it. */
    public static final String NIC_LABEL = "surestate.io/nic-";

    private static final int COUNT_MAX = 16;
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?");

    private Capabilities() {}

    /** Why these are no capabilities; empty if they are. */
    public static Optional<String> problem(String field, List<String> names) {
        return Ranges.problem(field, names.size(), 0, COUNT_MAX)
                .or(() -> names.stream()
                        .filter(name -> !NAME.matcher(name).matches())
                        .findFirst()
                        .map(name -> Names.message(
                                field, name, "1-32 lower-case letters, digits and inner '-', such as all-reduce")));
    }

    /** The first problem of the capabilities of a node's devices and NICs. */
    public static Optional<String> problem(NodeSpec spec) {
        return Stream.concat(
                        spec.getDevicesList().stream()
                                .map(device -> problem(
                                        "devices[" + device.getOrdinal() + "].capabilities",
                                        device.getCapabilitiesList())),
                        spec.getNicsList().stream().map(nic -> problem("nics.capabilities", nic.getCapabilitiesList())))
                .flatMap(Optional::stream)
                .findFirst();
    }
}
