package io.surestate.manifest.hardware;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Nic;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Parses NCCL and RCCL topology XML: processors with their NUMA node and cores, below them the PCI tree with GPUs,
 * NICs and links. A GPU is what has a {@code gpu} element, or a PCI class of display and acceleration. GPUs without a
 * link of their own that share PCI bridges have the link PIX (one bridge) or PXB (several).
 */
final class NcclXml implements HardwareReader {
    private static final Set<String> GPU_CLASSES = Set.of("0x0300", "0x0302", "0x0380", "0x1200");
    private static final String SWITCH_CLASS = "0x0680";
    private static final Map<String, String> VENDORS = Map.of("0x10de", "NVIDIA", "0x1002", "AMD");
    private static final int SPEED_MBPS_MAX = 100_000_000;
    private static final int LINKS_MAX = 1_000;

    /** A GPU and its PCI ancestors, nearest last. */
    private record Found(int ordinal, XmlElement pci, List<String> above) {
        Found {
            above = List.copyOf(above);
        }

        /** Whether both are behind the same top-level bridge, rather than attached directly to the CPU. */
        boolean sharesBridge(Found other) {
            return !above.isEmpty() && !other.above.isEmpty() && above.get(0).equals(other.above.get(0));
        }
    }

    /** What is gathered while the tree is walked. Not thread-safe. */
    private record Walk(HardwareSource source, NodeBuilder builder, Map<String, Found> gpus) {}

    @Override
    public Hardware read(HardwareSource source) {
        XmlElement system = XmlTree.read(source, "system");
        NodeBuilder builder = new NodeBuilder(source);
        Walk walk = new Walk(source, builder, new LinkedHashMap<>());
        List<XmlElement> cpus = system.all("cpu").toList();
        if (cpus.isEmpty()) {
            throw source.at(system.line(), "system", "", "at least one <cpu>");
        }
        for (XmlElement cpu : cpus) {
            String id = cpu.attribute("numaid");
            int numaNode = id.equals("-1")
                    ? NodeBuilder.UNKNOWN
                    : Amounts.whole(source, cpu.line(), "numaid", id, NodeLimits.CORES_PER_NODE_MAX);
            String affinity = cpu.attribute("affinity");
            if (numaNode != NodeBuilder.UNKNOWN) {
                builder.numaNode(numaNode);
                if (!affinity.isEmpty()) {
                    builder.cores(numaNode, CpuSets.mask(source, cpu.line(), "affinity", affinity));
                }
            }
            below(walk, cpu, numaNode, List.of());
        }
        fast(walk);
        pci(walk);
        return builder.build();
    }

    private static void below(Walk walk, XmlElement element, int numaNode, List<String> above) {
        for (XmlElement child : element.children()) {
            switch (child.name()) {
                case "pci" -> function(walk, child, numaNode, above);
                case "nic" -> child.all("net").forEach(net -> nic(walk, net, element, numaNode));
                default -> {}
            }
        }
    }

    private static void function(Walk walk, XmlElement pci, int numaNode, List<String> above) {
        String type = pci.attribute("class");
        boolean gpu =
                pci.first("gpu").isPresent() || GPU_CLASSES.contains(type.substring(0, Math.min(6, type.length())));
        boolean nic = pci.first("nic").isPresent();
        if (pci.attribute("busid").isEmpty()) {
            throw walk.source().at(pci.line(), "busid", "", "a PCI address");
        }
        if ((gpu || nic || type.startsWith("0x02")) && !above.isEmpty()) {
            walk.builder().attachToSwitch(above.get(0), Amounts.pciAddress(pci.attribute("busid")));
        }
        if (gpu) {
            gpu(walk, pci, numaNode, above);
        } else if (type.startsWith("0x02") && !nic) {
            walk.builder()
                    .spec()
                    .addNics(Nic.newBuilder()
                            .setName(Amounts.pciAddress(pci.attribute("busid")))
                            .setRdma(type.startsWith("0x0207"))
                            .setPciAddress(Amounts.pciAddress(pci.attribute("busid")))
                            .setNumaNode(numaNode));
        } else if (type.isEmpty() && pci.children().isEmpty()) {
            walk.builder().note("PCI functions without a class are skipped");
        }
        List<String> inner = new ArrayList<>(above);
        inner.add(Amounts.pciAddress(pci.attribute("busid")));
        below(walk, pci, numaNode, inner);
    }

    private static void gpu(Walk walk, XmlElement pci, int numaNode, List<String> above) {
        HardwareSource source = walk.source();
        String address = Amounts.pciAddress(pci.attribute("busid"));
        Device.Builder device = walk.builder().device();
        boolean amd =
                pci.first("gpu").filter(gpu -> !gpu.attribute("gcn").isEmpty()).isPresent();
        String vendor = VENDORS.getOrDefault(pci.attribute("vendor"), amd ? "AMD" : "");
        device.setKind(DeviceKind.DEVICE_KIND_GPU)
                .setVendor(vendor)
                .setModel(source.model())
                .setPciAddress(address)
                .setNumaNode(numaNode);
        if (walk.gpus().put(address, new Found(device.getOrdinal(), pci, above)) != null) {
            throw source.at(pci.line(), "busid", address, "each address once");
        }
    }

    private static void nic(Walk walk, XmlElement net, XmlElement parent, int numaNode) {
        int megabits = net.attribute("speed").isEmpty()
                ? 0
                : Amounts.whole(walk.source(), net.line(), "speed", net.attribute("speed"), SPEED_MBPS_MAX);
        String name = net.attribute("name");
        if (name.isEmpty()) {
            throw walk.source().at(net.line(), "net.name", "", "the name of the interface");
        }
        walk.builder()
                .spec()
                .addNics(Nic.newBuilder()
                        .setName(name)
                        .setBitsPerSecond(megabits * 1_000_000L)
                        .setRdma(parent.attribute("class").startsWith("0x0207") || name.startsWith("mlx"))
                        .setPciAddress(Amounts.pciAddress(parent.attribute("busid")))
                        .setNumaNode(numaNode));
    }

    /** NVLink and XGMI: to another GPU, or to switches. */
    private static void fast(Walk walk) {
        SwitchBandwidth switches = new SwitchBandwidth();
        for (Found found : walk.gpus().values()) {
            for (XmlElement gpu : found.pci().all("gpu").toList()) {
                gpu.all("nvlink").forEach(link -> fast(walk, found, gpu, link, "NVLINK", switches));
                gpu.all("xgmi").forEach(link -> fast(walk, found, gpu, link, "XGMI", switches));
            }
        }
        switches.pairs().forEach(pair -> walk.builder().link(pair.from(), pair.to(), "NVLINK", pair.bitsPerSecond()));
    }

    private static void fast(
            Walk walk, Found from, XmlElement gpu, XmlElement link, String type, SwitchBandwidth switches) {
        int count = Amounts.whole(walk.source(), link.line(), "count", link.attribute("count"), LINKS_MAX);
        OptionalLong speed = speed(walk, gpu, link, type);
        if (speed.isEmpty()) {
            walk.builder()
                    .note("the bandwidth of " + type + " of an unknown generation is unknown (set it with --model)");
        }
        long bits = count * speed.orElse(0);
        if (link.attribute("tclass").startsWith(SWITCH_CLASS)) {
            switches.attach(from.ordinal(), bits);
            return;
        }
        String target = Amounts.pciAddress(link.attribute("target"));
        Found to = walk.gpus().get(target);
        if (to == null || to.ordinal() == from.ordinal()) {
            walk.builder()
                    .note("GPU " + from.ordinal() + ": " + type + " to " + target + ", which is "
                            + (to == null ? "no GPU of the file" : "itself") + ": skipped");
        } else if (from.ordinal() < to.ordinal() || !pointsBack(to, from)) {
            walk.builder()
                    .link(Math.min(from.ordinal(), to.ordinal()), Math.max(from.ordinal(), to.ordinal()), type, bits);
        }
    }

    private static boolean pointsBack(Found from, Found to) {
        String address = Amounts.pciAddress(to.pci().attribute("busid"));
        return from.pci()
                .all("gpu")
                .flatMap(gpu -> gpu.children().stream())
                .anyMatch(link -> Amounts.pciAddress(link.attribute("target")).equals(address));
    }

    private static OptionalLong speed(Walk walk, XmlElement gpu, XmlElement link, String type) {
        OptionalLong byModel = LinkSpeeds.ofModel(walk.source().model());
        if (byModel.isPresent()) {
            return byModel;
        }
        if (type.equals("XGMI")) {
            return LinkSpeeds.ofGfx(gpu.attribute("gcn"));
        }
        return LinkSpeeds.ofComputeCapability(
                Amounts.whole(walk.source(), link.line(), "sm", gpu.attribute("sm"), 1_000));
    }

    private static void pci(Walk walk) {
        List<Found> gpus = new ArrayList<>(walk.gpus().values());
        Set<Long> linked = new HashSet<>();
        walk.builder()
                .spec()
                .getLinksList()
                .forEach(link -> linked.add(pair(link.getFromOrdinal(), link.getToOrdinal())));
        for (Found from : gpus) {
            for (Found to : gpus) {
                boolean forward = from.ordinal() < to.ordinal() && !linked.contains(pair(from.ordinal(), to.ordinal()));
                if (forward && from.sharesBridge(to)) {
                    String path = from.above().equals(to.above()) ? "PIX" : "PXB";
                    walk.builder().link(from.ordinal(), to.ordinal(), path, 0);
                }
            }
        }
    }

    private static long pair(int from, int to) {
        return (long) from * NodeLimits.DEVICES_PER_NODE_MAX + to;
    }
}
