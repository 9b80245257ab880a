package io.surestate.agent.environment;

import io.surestate.api.v1.Device;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names a task's devices in the variables that the vendors' runtimes read. Stateless. */
public final class VisibleDevices {
    public static final String NVIDIA = "NVIDIA";
    private static final String AMD = "AMD";
    public static final String HUAWEI = "Huawei";
    private static final Pattern RENDER_NODE = Pattern.compile("/dev/dri/renderD(\\d{1,9})");

    private VisibleDevices() {}

    /** Set for every vendor of the node, also if the task holds none of its devices: an unset variable means all. */
    static Map<String, String> environment(GrantedDevices granted) {
        Map<String, String> env = new LinkedHashMap<>();
        if (granted.vendors().contains(NVIDIA)) {
            String ids = join(granted, NVIDIA, VisibleDevices::cuda);
            env.put("CUDA_VISIBLE_DEVICES", ids);
            env.put("NVIDIA_VISIBLE_DEVICES", ids.isEmpty() ? "void" : ids);
        }
        if (granted.vendors().contains(AMD)) {
            env.put("ROCR_VISIBLE_DEVICES", join(granted, AMD, device -> rocr(granted, device)));
        }
        if (granted.vendors().contains(HUAWEI)) {
            env.put(
                    "ASCEND_VISIBLE_DEVICES",
                    join(
                            granted,
                            HUAWEI,
                            device -> Integer.toString(
                                    number(device, AscendChips.FILE).orElse(device.getOrdinal()))));
            env.put("ASCEND_RT_VISIBLE_DEVICES", join(granted, HUAWEI, device -> cann(granted, device)));
        }
        return env;
    }

    /**
     * Variables by which programs choose among the visible devices; none for a task without such devices. JAX would otherwise use the one
     * device with the index SLURM_LOCALID (jax/_src/clusters/cluster.py, jax/_src/distributed.py).
     */
    public static Map<String, String> indexes(GrantedDevices granted) {
        for (String vendor : List.of(NVIDIA, AMD, HUAWEI)) {
            List<Device> visible = granted.visible().stream()
                    .filter(device -> device.getVendor().equals(vendor))
                    .toList();
            List<String> own = granted.devices().stream()
                    .filter(visible::contains)
                    .map(device -> Integer.toString(visible.indexOf(device)))
                    .toList();
            if (!own.isEmpty()) {
                return Map.of("LOCAL_RANK", own.get(0), "JAX_LOCAL_DEVICE_IDS", String.join(",", own));
            }
        }
        return Map.of();
    }

    /**
     * Sorts the devices of each known vendor as its runtime does. Ordinals would put a replacement last, whatever its slot.
     *
     * @param devices ascending by ordinal
     */
    static List<Device> inSlotOrder(List<Device> devices) {
        List<Device> sorted = new ArrayList<>(devices);
        Comparator<Device> byAddress = Comparator.comparing(Device::getPciAddress, String.CASE_INSENSITIVE_ORDER);
        Comparator<Device> byChip =
                Comparator.comparing(device -> number(device, AscendChips.FILE).orElse(0));
        Map.of(NVIDIA, byAddress, AMD, byAddress, HUAWEI, byChip).forEach((vendor, order) -> {
            var own = devices.stream()
                    .filter(device -> device.getVendor().equals(vendor))
                    .sorted(order)
                    .iterator();
            sorted.replaceAll(device -> device.getVendor().equals(vendor) ? own.next() : device);
        });
        return List.copyOf(sorted);
    }

    private static String join(GrantedDevices granted, String vendor, Function<Device, String> name) {
        return granted.visible().stream()
                .filter(device -> device.getVendor().equals(vendor))
                .map(name)
                .collect(Collectors.joining(","));
    }

    /** A MIG instance whose UUID is unknown gets the name of drivers before R470 (NVIDIA MIG User Guide, "MIG Device Names"). */
    private static String cuda(Device device) {
        return device.getHardwareId().matches("GPU-[^/]+/\\d+/\\d+") ? "MIG-" + id(device) : id(device);
    }

    /**
     * {@code GPU-} and 16 hex digits, or an index for a GPU without a unique id (ROCR-Runtime, amd_filter_device.h and .cpp). The index
     * counts only GPUs whose render node can be opened (the topology code of libhsakmt); we assume the order of those nodes.
     */
    private static String rocr(GrantedDevices granted, Device device) {
        String id = id(device);
        if (id.matches("0x0*[1-9a-fA-F]\\p{XDigit}{0,15}")) {
            return String.format(Locale.ROOT, "GPU-%016x", Long.parseUnsignedLong(id.substring(2), 16));
        }
        if (!id.matches("0x0+|.*:.*|device-\\d+")) {
            return id;
        }
        Stream<String> accessible = granted.confinement() == Confinement.NONE
                ? Stream.concat(granted.files().stream(), granted.deniedFiles().stream())
                : granted.files().stream();
        return index(device, RENDER_NODE, accessible);
    }

    /** The driver numbers the chips that a task can open from 0 (uda_access.c of CANN's driver). */
    private static String cann(GrantedDevices granted, Device device) {
        return granted.chipConfinement() != Confinement.NONE
                ? index(device, AscendChips.FILE, granted.files().stream())
                : Integer.toString(number(device, AscendChips.FILE).orElse(device.getOrdinal()));
    }

    private static String id(Device device) {
        return device.getHardwareId().isEmpty() ? Integer.toString(device.getOrdinal()) : device.getHardwareId();
    }

    private static String index(Device device, Pattern form, Stream<String> files) {
        List<Integer> all = numbers(files, form).sorted().toList();
        return Integer.toString(number(device, form).map(all::indexOf).orElse(device.getOrdinal()));
    }

    private static Optional<Integer> number(Device device, Pattern form) {
        return numbers(device.getFilesList().stream(), form).findFirst();
    }

    private static Stream<Integer> numbers(Stream<String> files, Pattern form) {
        return files.map(form::matcher).filter(Matcher::matches).map(file -> Integer.valueOf(file.group(1)));
    }
}
