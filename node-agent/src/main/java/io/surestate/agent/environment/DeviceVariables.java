package io.surestate.agent.environment;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Label;
import io.surestate.manifest.dialect.EnumNames;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Names a task's devices whatever their vendor: by their hardware ids, and in the variables that plug-ins give them. Pure. */
final class DeviceVariables {
    private DeviceVariables() {}

    /** A plug-in's variable is empty in a task without such a device, because runtimes take an unset one for all. */
    static Map<String, String> of(GrantedDevices granted) {
        Map<String, String> env = new TreeMap<>();
        names(granted.ofNode())
                .forEach(name -> env.put(
                        name,
                        granted.visible().stream()
                                .flatMap(device -> device.getEnvList().stream())
                                .filter(variable -> variable.getKey().equals(name))
                                .map(Label::getValue)
                                .collect(Collectors.joining(","))));
        granted.devices()
                .forEach(device ->
                        env.merge(idsName(device), device.getHardwareId(), (earlier, id) -> earlier + "," + id));
        return env;
    }

    /** Tells steps which variables belong to this node, and which of them list the devices that srun divides among tasks. */
    static Map<String, String> forSteps(GrantedDevices granted) {
        List<Device> gpus = held(granted, DeviceKind.DEVICE_KIND_GPU);
        List<Device> divided = gpus.isEmpty() ? held(granted, DeviceKind.DEVICE_KIND_NPU) : gpus;
        Set<String> bound = names(divided);
        divided.forEach(device -> bound.add(idsName(device)));
        Map<String, String> env = new TreeMap<>();
        env.put("SURESTATE_PLUGIN_VARIABLES", String.join("|", names(granted.ofNode())));
        env.put("SURESTATE_BOUND_VARIABLES", String.join("|", bound));
        env.values().removeIf(String::isEmpty);
        return env;
    }

    /** Returns the least share that a task has of one of its GPUs, such as {@code 0.25} or {@code 1}. */
    static Optional<String> gpuShare(Claim claim, GrantedDevices granted) {
        List<Integer> gpus = held(granted, DeviceKind.DEVICE_KIND_GPU).stream()
                .map(Device::getOrdinal)
                .toList();
        return claim.getDevicesList().stream()
                .filter(share -> gpus.contains(share.getOrdinal()))
                .map(DeviceShare::getMilli)
                .min(Integer::compare)
                .map(milli -> BigDecimal.valueOf(milli, 3).stripTrailingZeros().toPlainString());
    }

    private static List<Device> held(GrantedDevices granted, DeviceKind kind) {
        return granted.devices().stream()
                .filter(device -> device.getKind() == kind)
                .toList();
    }

    private static Set<String> names(List<Device> devices) {
        return devices.stream()
                .flatMap(device -> device.getEnvList().stream())
                .map(Label::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String idsName(Device device) {
        return "SURESTATE_" + EnumNames.shortName(device.getKind().getValueDescriptor()) + "_IDS";
    }
}
