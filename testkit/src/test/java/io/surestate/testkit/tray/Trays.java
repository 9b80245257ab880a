package io.surestate.testkit.tray;

import io.surestate.testkit.tray.Tray.Adapter;
import io.surestate.testkit.tray.Tray.Function;
import io.surestate.testkit.tray.Tray.Gpus;
import io.surestate.testkit.tray.Tray.Instance;
import io.surestate.testkit.tray.Tray.Interface;
import io.surestate.testkit.tray.Tray.Links;
import io.surestate.testkit.tray.Tray.Port;
import io.surestate.testkit.tray.Tray.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Describes four real trays. The facts are from the captures in https://github.com/NVIDIA/k8s-test-infra (Apache-2.0), under
 * {@code tests/hardware-captures} and {@code tests/e2e/go/assertions/nvidiasmi/testdata/hardware}. A comment marks each value that they
 * lack.
 */
final class Trays {
    private static final String INFINIBAND = "InfiniBand";
    private static final String ETHERNET = "Ethernet";
    private static final String ROCE = "0x00010000";
    private static final String CONNECTX_7 = "0x1021";
    private static final String CONNECTX_8 = "0x1023";
    private static final List<String> GB300_CARDS = List.of("0000:03:00.", "0002:03:00.", "0010:03:00.", "0012:03:00.");

    /** No capture has the size of Grace's memory. */
    private static final List<Socket> GRACE = List.of(new Socket("0-71", 480 << 10), new Socket("72-143", 480 << 10));

    /** The speed is from a report about GB200, and is assumed for GB300. */
    private static final Links NVLINK_5 = new Links(18, "53.125 GB/s", true);

    /** No capture has the MIG profiles of Blackwell. */
    private static final Gpus GB300_GPUS = new Gpus(
            "NVIDIA GB300",
            List.of("0008:06:00.0", "0009:06:00.0", "0018:06:00.0", "0019:06:00.0"),
            284_208,
            NVLINK_5,
            32_766,
            new Instance("3g.139gb", 140_288, 70),
            Map.of(
                    "product_architecture", "Blackwell",
                    "fb_memory_usage/reserved", "947 MiB",
                    "fabric/health/incorrect_configuration", "None"));

    /** Only the GPUs are captured. The NUMA nodes are those of a published {@code topo -m}, and the network is assumed. */
    static final Tray GB200 = new Tray(
            "gb200",
            new Gpus(
                    "NVIDIA GB200",
                    List.of("0000:29:00.0", "0000:3f:00.0", "0000:9c:00.0", "0000:b2:00.0"),
                    189_471,
                    NVLINK_5,
                    2,
                    new Instance("3g.93gb", 94_208, 70),
                    Map.of(
                            "product_architecture", "Blackwell",
                            "fb_memory_usage/reserved", "742 MiB",
                            "gpu_virtualization_mode/virtualization_mode", "Pass-Through")),
            GRACE,
            34,
            true,
            ndrWithoutInterfaces());

    static final Tray GB300_INFINIBAND = new Tray("gb300-ib", GB300_GPUS, GRACE, 34, false, xdr());

    static final Tray GB300_ROCE = new Tray("gb300-roce", GB300_GPUS, GRACE, 34, false, switchdev());

    static final Tray VERA_RUBIN = new Tray(
            "vera-rubin",
            new Gpus(
                    "NVIDIA Graphics Device",
                    List.of("0002:81:00.0", "0002:c1:00.0", "000a:81:00.0", "000a:e1:00.0"),
                    286_524,
                    new Links(36, "41 GB/s", false),
                    65_534,
                    new Instance("3g.140gb", 142_336, 100),
                    Map.of(
                            "product_architecture", "Rubin",
                            "fb_memory_usage/reserved", "1277 MiB",
                            "pci/pci_gpu_link_info/link_widths/current_link_width", "2x",
                            "remapped_banks/bank_remapper_pending", "No",
                            "temperature/memory_temp", "N/A",
                            "fabric/health/incorrect_configuration", "None",
                            "fabric/health/partition_assigned", "True",
                            "fabric/health/gfm_state", "Connected",
                            "fabric/cliques/clique_entry/clique_type", "Unicast LE",
                            "fabric/cliques/clique_entry/clique_id", "32766")),
            List.of(new Socket("0-87,176-263", 729_051), new Socket("88-175,264-351", 732_098)),
            36,
            false,
            connectX9AndBlueField4());

    private Trays() {}

    private static List<Function> ndrWithoutInterfaces() {
        List<Port> port = List.of(new Port(true, "400 Gb/sec (4X NDR)", INFINIBAND, "0xa751e848"));
        List<Function> all = new ArrayList<>();
        Tray.gpuIndexes()
                .forEach(card -> all.add(new Function(
                        GB300_CARDS.get(card) + 0,
                        Tray.socketOf(card),
                        CONNECTX_7,
                        "",
                        List.of(),
                        List.of(new Adapter("mlx5_" + card, true, port)))));
        all.add(new Function("0006:01:00.0", 0, "", "", List.of(new Interface("eth0", "", 100)), List.of()));
        return all;
    }

    /** Each port has four planes, which a second RDMA device on the same function manages. */
    private static List<Function> xdr() {
        List<String> interfaces = List.of("ibp3s0", "ibP2p3s0", "ibP16p3s0", "ibP18p3s0");
        Port whole = new Port(true, "800 Gb/sec (4X XDR)", INFINIBAND, "0xa751ec48");
        Port plane = new Port(true, "200 Gb/sec (1X XDR)", INFINIBAND, "0xa750e848");
        List<Function> all = new ArrayList<>();
        Tray.gpuIndexes()
                .forEach(card -> all.add(new Function(
                        GB300_CARDS.get(card) + 0,
                        Tray.socketOf(card),
                        CONNECTX_8,
                        "",
                        List.of(new Interface(interfaces.get(card), "", 800)),
                        List.of(
                                new Adapter("mlx5_" + card, true, List.of(whole)),
                                new Adapter("smi" + card, false, Collections.nCopies(4, plane))))));
        all.add(roce("0016:01:00.0", 1, "0xa2dc", new Interface("enP22s22f0np0", "p0", 400), "mlx5_4", 400));
        all.add(roce("0016:01:00.1", 1, "0xa2dc", new Interface("enP22s22f1np1", "p1", 400), "mlx5_5", 400));
        all.add(new Function("0005:09:00.0", 0, "", "", List.of(new Interface("enP5p9s0", "", 0)), List.of()));
        return all;
    }

    /**
     * Each card has four physical functions, and one virtual function, which is down until a pod gets it. One RDMA device has the ports
     * of the card's embedded switch: 18 for each physical function, of which the last is the uplink.
     */
    private static List<Function> switchdev() {
        String rate = "200 Gb/sec (2X NDR)";
        List<Port> representors = IntStream.rangeClosed(1, 72)
                .mapToObj(number -> new Port(number == 2 || number % 18 == 0, rate, ETHERNET, "0x00000000"))
                .toList();
        List<Function> all = new ArrayList<>();
        for (int rail = 0; rail < 4; rail++) {
            String card = GB300_CARDS.get(rail);
            int numaNode = Tray.socketOf(rail);
            for (int port = 0; port < 4; port++) {
                Interface uplink = new Interface("rdma_p" + port + "_rail" + rail, "p" + port, 200);
                all.add(new Function(
                        card + port,
                        numaNode,
                        CONNECTX_8,
                        "",
                        port == 0 ? List.of(uplink, new Interface("rdma" + rail, "pf0vf0", 0)) : List.of(uplink),
                        port == 0 ? List.of(new Adapter("rdma_rail" + rail, true, representors)) : List.of()));
            }
            all.add(new Function(
                    card + 4,
                    numaNode,
                    "0x101e",
                    card + 0,
                    List.of(new Interface("rdma_vf_rail" + rail, "", 0)),
                    List.of(new Adapter("rdma_vf_rail" + rail, true, List.of(new Port(false, rate, ETHERNET, ROCE))))));
        }
        all.add(roce("0007:01:00.0", 0, CONNECTX_7, new Interface("eth0", "p0", 200), "mlx5_8", 200));
        all.add(roce("0017:01:00.0", 1, CONNECTX_7, new Interface("eth1", "p1", 0), "mlx5_17", 200));
        return all;
    }

    /** The two cards of the front end have two ports each, which are twice as fast as those of the other eight. */
    private static List<Function> connectX9AndBlueField4() {
        List<Function> all = new ArrayList<>();
        for (int socket = 0; socket < 2; socket++) {
            int first = 8 * socket;
            all.add(rubinPort(all.size(), first + 1, 0x03, "", 200));
            all.add(rubinPort(all.size(), first + 3, 0x01, "", 200));
            all.add(rubinPort(all.size(), first + 4, 0x03, "", 200));
            all.add(rubinPort(all.size(), first + 5, 0x41, "0", 400));
            all.add(rubinPort(all.size(), first + 5, 0x41, "1", 400));
            all.add(rubinPort(all.size(), first + 6, 0x01, "", 200));
        }
        return all;
    }

    /** The function is empty for a card that has only one. */
    private static Function rubinPort(int index, int domain, int bus, String function, int gigabits) {
        String port = function.isEmpty() ? "0" : function;
        String name = "enP%dp%ds0%snp%s".formatted(domain, bus, function.isEmpty() ? "" : "f" + function, port);
        return roce(
                "%04x:%02x:00.%s".formatted(domain, bus, port),
                domain / 8,
                function.isEmpty() ? "0x1025" : "0xa2df",
                new Interface(name, "p" + port, gigabits),
                "mlx5_" + index,
                gigabits);
    }

    private static Function roce(
            String address, int numaNode, String deviceId, Interface link, String adapter, int gigabits) {
        Port port = new Port(link.gigabits() > 0, gigabits + " Gb/sec", ETHERNET, ROCE);
        return new Function(
                address, numaNode, deviceId, "", List.of(link), List.of(new Adapter(adapter, true, List.of(port))));
    }
}
