package io.surestate.agent.device;

import io.surestate.agent.discovery.SysfsDevices;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Device discovery as the agent assembles it, with tools, kernel files and data directory in one test directory. */
final class FakeNode {
    private final Path root;
    private List<DeviceSource> sources;
    private DeviceWatch watch;

    FakeNode(Path root) {
        this.root = root;
        sources = sources(root);
        watch = watch(root, sources);
    }

    private static List<DeviceSource> sources(Path root) {
        return VendorSources.all(
                new Program.Bounds(root.toString(), Duration.ofSeconds(20), 1 << 20),
                new SysfsDevices(root.resolve("proc"), root.resolve("sys")));
    }

    private static DeviceWatch watch(Path root, List<DeviceSource> sources) {
        return new DeviceWatch(NodeSpec.getDefaultInstance(), sources, root.resolve("devices"));
    }

    /** A shell command that prints the text. */
    static String print(String text) {
        return "printf '%s\\n' '" + text + "'";
    }

    /** Installs a tool and polls all sources. */
    void poll(String tool, String script) {
        FakeTools.write(root, tool, script);
        poll();
    }

    void poll() {
        sources.forEach(watch::refresh);
    }

    void restart() {
        sources = sources(root);
        watch = watch(root, sources);
        poll();
    }

    void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).resolve("..").normalize());
        Files.writeString(root.resolve(file), text);
    }

    DeviceWatch watch() {
        return watch;
    }

    List<Device> devices() {
        return watch.snapshot().spec().getDevicesList();
    }

    /** Each as {@code ordinal=hardwareId}. */
    List<String> ids() {
        return devices().stream()
                .map(device -> device.getOrdinal() + "=" + device.getHardwareId())
                .toList();
    }

    List<Integer> unhealthy() {
        return devices().stream()
                .filter(device -> device.getHealth() == DeviceHealth.DEVICE_HEALTH_UNHEALTHY)
                .map(Device::getOrdinal)
                .toList();
    }
}
