package io.surestate.manifest.hardware;

import io.surestate.api.Names;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodePower;
import io.surestate.api.v1.NodeSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Describes the simulated nodes of an agent, of {@code ssctl dev} and of {@code ssctl simulate}.
 *
 * @param count is the number of nodes
 * @param devices is the number of devices in each
 * @param supernode is empty for generic nodes, which have 64 cores and 512 GiB, in racks of 16
 */
public record FakeNodes(int count, int devices, Optional<SupernodeModel> supernode) {
    private static final Pattern FORM = Pattern.compile("([0-9]{1,6})x(?:([0-9]{1,5})|(\\w+))");
    private static final int NODES_PER_RACK = 16;
    private static final long BASE_WATTS = 1_000;

    /**
     * Reads nodes and their devices, such as {@code 1000x8}, or supernodes, such as {@code 4xnvl72}.
     *
     * @throws IllegalArgumentException with a message that names the option
     */
    public static FakeNodes parse(String option, String text) {
        return read(text)
                .filter(nodes -> nodes.count >= 1 && nodes.count <= AgentLimits.FAKE_NODES_MAX)
                .filter(nodes -> nodes.devices <= NodeLimits.DEVICES_PER_NODE_MAX)
                .orElseThrow(() -> new IllegalArgumentException(Names.message(option, text, expected())));
    }

    private static Optional<FakeNodes> read(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return Optional.empty();
        }
        int count = Integer.parseInt(form.group(1));
        if (form.group(2) != null) {
            return Optional.of(new FakeNodes(count, Integer.parseInt(form.group(2)), Optional.empty()));
        }
        return Arrays.stream(SupernodeModel.values())
                .filter(model -> model.key().equalsIgnoreCase(form.group(3)))
                .findFirst()
                .map(model -> new FakeNodes(count * model.nodes(), model.devices(), Optional.of(model)));
    }

    private static String expected() {
        return "NODESxDEVICES such as 1000x8, or supernodes such as "
                + Arrays.stream(SupernodeModel.values())
                        .map(model -> "2x" + model.key())
                        .collect(Collectors.joining(" or "))
                + "; 1-" + AgentLimits.FAKE_NODES_MAX + " nodes of 0-" + NodeLimits.DEVICES_PER_NODE_MAX + " devices";
    }

    /** Returns the name of the node with this number, which counts from 0. */
    public static String name(int number) {
        return String.format(Locale.ROOT, "fake-%05d", number);
    }

    public DeviceKind kind() {
        return supernode.map(SupernodeModel::kind).orElse(DeviceKind.DEVICE_KIND_GPU);
    }

    public List<Node> all() {
        return IntStream.range(0, count)
                .mapToObj(number -> Node.newBuilder()
                        .setName(name(number))
                        .setSpec(spec(number))
                        .build())
                .toList();
    }

    public NodeSpec spec(int number) {
        NodeSpec.Builder spec = NodeSpec.newBuilder()
                .setOs("none")
                .setPower(NodePower.newBuilder().setBaseWatts(BASE_WATTS))
                .setAttachesPools(true)
                .setHostname(name(number));
        supernode.ifPresentOrElse(model -> model.describe(spec, number), () -> describeGeneric(spec, number));
        for (int ordinal = 0; ordinal < devices; ordinal++) {
            spec.getDevicesBuilder(ordinal)
                    .setOrdinal(ordinal)
                    .setKind(kind())
                    .setHardwareId(spec.getHostname() + "-" + ordinal)
                    .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY);
        }
        return spec.build();
    }

    private void describeGeneric(NodeSpec.Builder spec, int number) {
        SupernodeModel.addSockets(spec.setCpuModel("FAKE-CPU"), 1, 64, 512L << 30);
        spec.addDomainsBuilder().setLevel("rack").setName("fake-rack-" + number / NODES_PER_RACK);
        for (int gpu = 0; gpu < devices; gpu++) {
            spec.addDevicesBuilder()
                    .setVendor("FAKE")
                    .setModel("FAKE-GPU")
                    .setMemoryBytes(80L << 30)
                    .setMinWatts(200)
                    .setMaxWatts(700);
        }
    }
}
