package io.surestate.manifest.hardware;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.NodeSpec;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Describes the nodes of a supernode product for simulations. Domains, accelerators and their links are as an agent
 * discovers them. Cores, memory and NICs are those of a typical node, and disks are left out.
 */
public enum SupernodeModel {
    /** An NVIDIA GB200 NVL72 rack has 18 compute trays with 4 GPUs each, and a ConnectX-7 for each GPU. */
    NVL72(Supernodes.NVLINK, 18, DeviceKind.DEVICE_KIND_GPU, 4, 1) {
        @Override
        void describe(NodeSpec.Builder spec, int number) {
            addSockets(spec.setCpuModel("Neoverse-V2"), 2, 72, 480L << 30);
            // The name consists of the cluster UUID and the clique.
            spec.addDomainsBuilder().setLevel(level()).setName(new UUID(0, 1L + number / nodes()) + ".32766");
            spec.setImexChannels(2_048);
            addAdapters(spec, "mlx5_", 4, 2);
            for (int gpu = 0; gpu < devices(); gpu++) {
                spec.addDevicesBuilder()
                        .setVendor("NVIDIA")
                        .setModel("NVIDIA GB200")
                        .setMemoryBytes(189_471L << 20)
                        .setNumaNode(gpu / 2)
                        .setMinWatts(200)
                        .setMaxWatts(1_200);
                for (int peer = gpu + 1; peer < devices(); peer++) {
                    spec.addLinksBuilder()
                            .setFromOrdinal(gpu)
                            .setToOrdinal(peer)
                            .setType("NVLINK")
                            .setBitsPerSecond(LinkSpeeds.wholeNvlink(5).orElseThrow());
                }
            }
        }
    },

    /** A Huawei CloudMatrix384 has 48 nodes with 8 Ascend 910C each, of which each has its own RoCE link. The driver shows both chips of each as devices. */
    CLOUDMATRIX384(Supernodes.SUPERNODE, 48, DeviceKind.DEVICE_KIND_NPU, 8, 2) {
        @Override
        void describe(NodeSpec.Builder spec, int number) {
            addSockets(spec.setCpuModel("Kunpeng-920"), 4, 80, 512L << 30);
            addAdapters(spec, "roce", 8, 4);
            String pod = Integer.toString(number / nodes());
            spec.addDomainsBuilder().setLevel(level()).setName("superpod-" + pod);
            for (int chip = 0; chip < devices(); chip++) {
                spec.addDevicesBuilder()
                        .setVendor("Huawei")
                        .setModel("Ascend Ascend910")
                        .setMemoryBytes(64L << 30)
                        .setNumaNode(chip / 4)
                        .getHcclBuilder()
                        .setDeviceId(chip)
                        .setSuperPodId(pod)
                        .setSuperDeviceId(Integer.toString(number % nodes() * devices() + chip));
                for (int peer = chip + 1; peer < devices(); peer++) {
                    spec.addLinksBuilder()
                            .setFromOrdinal(chip)
                            .setToOrdinal(peer)
                            .setType(peer / 2 == chip / 2 ? "SIO" : "HCCS_SW");
                }
            }
        }
    };

    private final String level;
    private final int nodes;
    private final DeviceKind kind;
    private final int accelerators;
    private final int chips;

    SupernodeModel(String level, int nodes, DeviceKind kind, int accelerators, int chips) {
        this.level = level;
        this.nodes = nodes;
        this.kind = kind;
        this.accelerators = accelerators;
        this.chips = chips;
    }

    /** Returns the topology level whose domains are these supernodes. */
    public String level() {
        return level;
    }

    /** Returns the number of nodes in one supernode. */
    public int nodes() {
        return nodes;
    }

    public DeviceKind kind() {
        return kind;
    }

    /** Returns the number of accelerators in one node, as the vendor counts them. */
    public int accelerators() {
        return accelerators;
    }

    /** Returns the number of devices in one node, as the driver counts them. */
    public int devices() {
        return accelerators * chips;
    }

    /** Returns the name that options use. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Adds the hardware of the node with this number, which counts through all supernodes. */
    abstract void describe(NodeSpec.Builder spec, int number);

    /** Adds RDMA adapters of 400 Gbit/s, which are divided evenly among the sockets. */
    static void addAdapters(NodeSpec.Builder spec, String prefix, int adapters, int sockets) {
        for (int adapter = 0; adapter < adapters; adapter++) {
            spec.addNicsBuilder()
                    .setName(prefix + adapter)
                    .setBitsPerSecond(400_000_000_000L)
                    .setRdma(true)
                    .setNumaNode(adapter * sockets / adapters);
        }
    }

    /** Adds sockets that each are one NUMA node with so many cores and so much memory. */
    static void addSockets(NodeSpec.Builder spec, int sockets, int cores, long memoryBytes) {
        spec.setSockets(sockets).setMemoryBytes(sockets * memoryBytes);
        for (int socket = 0; socket < sockets; socket++) {
            spec.addNumaBuilder()
                    .setId(socket)
                    .setSocket(socket)
                    .setMemoryBytes(memoryBytes)
                    .addAllCoreIds(IntStream.range(socket * cores, (socket + 1) * cores)
                            .boxed()
                            .toList());
        }
    }
}
