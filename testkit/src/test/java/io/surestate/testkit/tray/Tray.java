package io.surestate.testkit.tray;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Describes a compute tray with two sockets and four GPUs, of which the first two belong to the first socket.
 *
 * @param numaNodes counts also those without CPUs and memory, which the firmware reserves for the GPUs
 * @param numaMode says whether the driver makes NUMA nodes of the GPUs' memory
 */
record Tray(String name, Gpus gpus, List<Socket> sockets, int numaNodes, boolean numaMode, List<Function> network) {
    static final String CLUSTER_UUID = "5f1c2a90-7d34-4b6e-9a01-3c8e5d7f2b64";

    /** The firmware reserves so many NUMA nodes for each GPU, so that each MIG instance can have one. */
    private static final int NUMA_NODES_PER_GPU = 8;

    /** Says what the operator has set up on a tray. */
    enum Setup {
        /** The host runs the IMEX daemon, and all GPUs are whole. */
        PLAIN,
        /** The first GPU has two MIG instances. */
        MIG,
        /** NVIDIA's DRA driver is installed and has no compute domain, so there is no IMEX daemon and no channel. */
        DRA
    }

    /**
     * Describes the four GPUs.
     *
     * @param fields has the values of {@code nvidia-smi -q -x} that differ between models, by their paths
     */
    record Gpus(
            String model,
            List<String> addresses,
            long mebibytes,
            Links links,
            long clique,
            Instance instance,
            Map<String, String> fields) {}

    /**
     * Describes the NVLinks of one GPU.
     *
     * @param speed is what {@code nvidia-smi nvlink -s} prints for each
     * @param counted says whether they have counters of traffic and errors
     */
    record Links(int count, String speed, boolean counted) {}

    /** Describes a MIG instance that takes half of a GPU. */
    record Instance(String profile, long mebibytes, int multiprocessors) {}

    record Socket(String cpus, long mebibytes) {}

    /**
     * Describes a PCI function of a network card.
     *
     * @param parent is the address of the physical function, and is empty unless this one is virtual
     */
    record Function(
            String address,
            int numaNode,
            String deviceId,
            String parent,
            List<Interface> interfaces,
            List<Adapter> adapters) {}

    /** Describes a network interface. Its speed is 0 if the kernel refuses to tell it. */
    record Interface(String name, String portName, int gigabits) {}

    /** Describes an RDMA device. */
    record Adapter(String name, boolean verbs, List<Port> ports) {}

    /** Describes an RDMA port, which is either active or disabled. */
    record Port(boolean active, String rate, String linkLayer, String capabilities) {}

    static IntStream gpuIndexes() {
        return IntStream.range(0, 4);
    }

    static int socketOf(int gpu) {
        return gpu / 2;
    }

    static int firstNumaNodeOf(int gpu) {
        return 2 + NUMA_NODES_PER_GPU * gpu;
    }

    static int instancesOf(int gpu, Setup setup) {
        return setup == Setup.MIG && gpu == 0 ? 2 : 0;
    }

    String uuid(int gpu) {
        return "GPU-%08x-0000-4000-8000-%012x".formatted(name.hashCode(), gpu);
    }

    @Override
    public String toString() {
        return name;
    }
}
