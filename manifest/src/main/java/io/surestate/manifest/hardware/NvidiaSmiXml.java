package io.surestate.manifest.hardware;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Domain;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Parses {@code nvidia-smi -q -x}. GPUs are devices in the order of the file; MIG instances are devices after them,
 * partitions of their GPU. A cluster UUID with a clique is the machine's domain of level {@code nvlink}; a UUID of
 * zeros is that of a machine alone.
 */
public final class NvidiaSmiXml implements HardwareReader {
    private final boolean strict;

    /** For files: an impossible number refuses the file. */
    NvidiaSmiXml() {
        this(true);
    }

    private NvidiaSmiXml(boolean strict) {
        this.strict = strict;
    }

    /** For a running node: any unreadable field affects only its own GPU. */
    public static Hardware readLive(HardwareSource source) {
        return new NvidiaSmiXml(false).read(source);
    }

    @Override
    public Hardware read(HardwareSource source) {
        NvidiaLog log = NvidiaLog.of(source);
        List<XmlElement> gpus = log.gpus();
        NodeBuilder builder = new NodeBuilder(source);
        NvidiaProcesses processes = new NvidiaProcesses(source.text());
        List<Integer> readable = new ArrayList<>();
        for (int i = 0; i < gpus.size(); i++) {
            XmlElement gpu = gpus.get(i);
            Device.Builder device = whole(source, builder, gpu);
            Optional<String> unreadable = NvidiaHealth.lost(gpu).or(() -> unreadable(source, gpu));
            if (unreadable.isEmpty()) {
                device.setMemoryBytes(memory(source, gpu));
                readable.add(i);
            }
            DeviceReading readings = NvidiaHealth.of(gpu, i);
            String fault = log.faults().getOrDefault(device.getPciAddress(), unreadable.orElse(readings.fault()));
            GpuFabric fabric = NvidiaFabric.of(gpu);
            builder.reading(processes
                    .addTo(new DeviceReading(fault, readings.telemetry()), gpu, gpu)
                    .with(fabric)
                    .orWarning(NvidiaStates.warning(gpu, gpus).orElse(""))
                    .orWarning(fabric.state() == FabricState.DEGRADED ? fabric.detail() : ""));
            if (!fault.isEmpty()) {
                device.setHealth(DeviceHealth.DEVICE_HEALTH_UNHEALTHY);
                builder.note("GPU " + i + " is unhealthy: " + fault);
            }
        }
        readable.forEach(i -> partitions(source, builder, gpus.get(i), i, processes));
        domain(builder, gpus);
        if (!gpus.isEmpty()) {
            builder.note("the file lists neither NUMA nodes nor links between GPUs");
        }
        return builder.build();
    }

    private static Device.Builder whole(HardwareSource source, NodeBuilder builder, XmlElement gpu) {
        String model = NvidiaHealth.value(gpu, "product_name");
        if (NvidiaLog.address(gpu).isEmpty()) {
            throw source.at(gpu.line(), "gpu", model, "an id and a product_name");
        }
        return builder.device()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setVendor("NVIDIA")
                .setModel(model.isEmpty() ? "unknown" : model)
                .setHardwareId(uuid(gpu, "uuid"))
                .setPciAddress(NvidiaLog.address(gpu));
    }

    static String uuid(XmlElement of, String... path) {
        String text = of.textAt(path);
        return text.matches("[\\w/.-]+") ? text : "";
    }

    /** Names the first field that allocation depends on and that cannot be read. */
    private Optional<String> unreadable(HardwareSource source, XmlElement gpu) {
        if (NvidiaHealth.value(gpu, "product_name").isEmpty()) {
            return Optional.of("cannot read product_name");
        }
        if (!uuid(gpu, "uuid").equals(gpu.textAt("uuid"))) {
            return Optional.of("cannot read uuid");
        }
        if (!hasMemory(source, gpu)) {
            return Optional.of("cannot read fb_memory_usage.total");
        }
        boolean instancesReadable = instances(gpu).stream()
                .allMatch(instance -> hasMemory(source, instance)
                        && !instanceName("", instance).isEmpty());
        return instancesReadable ? Optional.empty() : Optional.of("cannot read mig_devices");
    }

    private boolean hasMemory(HardwareSource source, XmlElement of) {
        try {
            return memory(source, of) >= 0;
        } catch (HardwareException unreadable) {
            if (strict && of.textAt("fb_memory_usage", "total").matches("-?\\d.*")) {
                throw unreadable;
            }
            return false;
        }
    }

    /** 0 where it does not apply or the caller may not know it. */
    private static long memory(HardwareSource source, XmlElement of) {
        String text = of.textAt("fb_memory_usage", "total");
        return text.isEmpty() || text.equals("[N/A]") || text.contains("Insufficient Permission")
                ? 0
                : Amounts.bytes(source, of.line(), "fb_memory_usage.total", text);
    }

    private static List<XmlElement> instances(XmlElement gpu) {
        return gpu.first("mig_devices").stream()
                .flatMap(devices -> devices.all("mig_device"))
                .sorted(Comparator.comparingInt(instance -> TelemetryValues.whole(instance.textAt("index"))))
                .toList();
    }

    private static void partitions(
            HardwareSource source, NodeBuilder builder, XmlElement gpu, int parent, NvidiaProcesses processes) {
        for (XmlElement instance : instances(gpu)) {
            Device whole = builder.spec().getDevices(parent);
            long memory = memory(source, instance);
            builder.device()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setVendor(whole.getVendor())
                    .setModel(whole.getModel())
                    .setHardwareId(instanceName(whole.getHardwareId(), instance))
                    .setPciAddress(whole.getPciAddress())
                    .setMemoryBytes(memory)
                    .setParentPlusOne(parent + 1)
                    .setPartition(profile(gpu, instance, gigabytes(memory, whole.getMemoryBytes())));
            builder.reading(processes.addTo(
                    NvidiaHealth.ofInstance(instance, builder.spec().getDevicesCount() - 1), gpu, instance));
            builder.note("the file names no MIG profiles: they are worked out from multiprocessors and memory");
        }
    }

    /** Empty if unreadable. */
    private static String instanceName(String parent, XmlElement instance) {
        String uuid = uuid(instance, "uuid");
        String ids = "/" + instance.textAt("gpu_instance_id") + "/" + instance.textAt("compute_instance_id");
        return uuid.isEmpty() && ids.matches("/\\d{1,4}/\\d{1,4}") ? parent + ids : uuid;
    }

    /** A profile names whole eighths of the GPU's memory, not the usable size (NVIDIA go-nvlib, getMigMemorySizeGB). */
    private static long gigabytes(long instance, long gpu) {
        double gib = 1 << 30;
        return Math.round(
                gpu == 0 ? Math.ceil(instance / gib) : Math.ceil(8.0 * instance / gpu) * Math.ceil(gpu / gib) / 8);
    }

    /** As the driver calls it: slices of the processor and memory in GB, {@code 1g.10gb}. */
    private static String profile(XmlElement gpu, XmlElement instance, long gigabytes) {
        int processors = TelemetryValues.whole(instance.textAt("device_attributes", "shared", "multiprocessor_count"));
        if (processors == 0) {
            return "mig";
        }
        // Of a seventh: 14 on GA100, at least 16 on GH100 and its successors.
        int slice = gpu.textAt("product_architecture").equals("Ampere") ? 14 : 16;
        int slices = Math.max(1, Math.min(7, processors / slice));
        return slices + "g." + gigabytes + "gb";
    }

    private static void domain(NodeBuilder builder, List<XmlElement> gpus) {
        List<String> all = gpus.stream()
                .map(gpu -> NvidiaFabric.of(gpu).domain())
                .filter(domain -> !domain.isEmpty())
                .distinct()
                .toList();
        if (all.size() > 1) {
            builder.note("the GPUs are in different NVLink domains: " + String.join(", ", all)
                    + "; the node is put into none");
        } else if (all.size() == 1) {
            builder.spec()
                    .addDomains(Domain.newBuilder().setLevel(Supernodes.NVLINK).setName(all.get(0)));
        }
    }
}
