package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.agent.cgroup.DeviceNode;
import io.surestate.api.v1.Mount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * The OCI runtime configuration of a task. Pure. Source: OCI Runtime Specification 1.1, configuration for Linux.
 *
 * @param command program and arguments
 * @param environment all that the program gets
 * @param directory that it is in, within the image
 * @param uid that it runs as; likewise gid
 * @param mounts beside the usual ones
 * @param devices files that it may open beside the usual ones
 * @param ownNetwork it sees no network but a loopback of its own
 * @param cgroup empty = the runtime's choice
 */
public record ContainerSpec(
        List<String> command,
        Map<String, String> environment,
        String directory,
        int uid,
        int gid,
        List<Mount> mounts,
        NavigableMap<String, DeviceNode> devices,
        boolean ownNetwork,
        Optional<ContainerCgroup> cgroup) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A container keeps these capabilities, which have these numbers. */
    public static final Map<String, Integer> CAPABILITIES = Map.ofEntries(
            Map.entry("CAP_CHOWN", 0),
            Map.entry("CAP_DAC_OVERRIDE", 1),
            Map.entry("CAP_FOWNER", 3),
            Map.entry("CAP_FSETID", 4),
            Map.entry("CAP_KILL", 5),
            Map.entry("CAP_NET_BIND_SERVICE", 10),
            Map.entry("CAP_SETFCAP", 31),
            Map.entry("CAP_SETGID", 6),
            Map.entry("CAP_SETPCAP", 8),
            Map.entry("CAP_SETUID", 7),
            Map.entry("CAP_SYS_CHROOT", 18));
    /** Paths in {@code /proc} and {@code /sys} that expose or change the host. */
    public static final List<String> HIDDEN = List.of(
            "/proc/acpi",
            "/proc/kcore",
            "/proc/keys",
            "/proc/latency_stats",
            "/proc/sched_debug",
            "/proc/scsi",
            "/proc/timer_list",
            "/proc/timer_stats",
            "/sys/firmware");

    private static final String DIRECTORY_ANNOTATION = "io.surestate.working-directory";

    public static final List<String> UNCHANGED =
            List.of("/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger");

    /** The content of {@code config.json} in a bundle whose root file system is {@code rootfs}. */
    public ObjectNode json() {
        ObjectNode spec = JSON.createObjectNode();
        spec.put("ociVersion", "1.0.2");
        spec.putObject("root").put("path", "rootfs").put("readonly", false);
        process(spec.putObject("process"));
        mounts(spec.putArray("mounts"));
        linux(spec.putObject("linux"));
        return spec;
    }

    /**
     * Lets the image's shell enter the working directory. The runtime would first look for it as root, and fail below a directory that
     * a file server closes to root.
     */
    public static void enterDirectoryAsAccount(ObjectNode spec) {
        String wanted = workingDirectory(spec);
        spec.withObject("/annotations").put(DIRECTORY_ANNOTATION, wanted);
        spec.withObject("/process").put("cwd", "/");
        spec.withArray("/process/args")
                .insert(0, "/bin/sh")
                .insert(1, "-c")
                .insert(2, "cd -- \"$0\" && exec \"$@\"")
                .insert(3, wanted);
    }

    /** Returns the directory in which the program of a runtime configuration runs. */
    static String workingDirectory(JsonNode spec) {
        return closedDirectory(spec).orElse(spec.at("/process/cwd").asText());
    }

    /** Returns the working directory if the image's shell enters it. */
    public static Optional<String> closedDirectory(JsonNode spec) {
        return Optional.ofNullable(
                spec.path("annotations").path(DIRECTORY_ANNOTATION).textValue());
    }

    /** Reads the runtime configuration of a bundle. */
    public static JsonNode read(Path bundle) throws IOException {
        return JSON.readTree(bundle.resolve("config.json").toFile());
    }

    private void process(ObjectNode process) {
        process.put("terminal", false).put("cwd", directory).put("noNewPrivileges", true);
        process.putObject("user").put("uid", uid).put("gid", gid);
        strings(process.putArray("args"), command);
        strings(
                process.putArray("env"),
                environment.entrySet().stream()
                        .map(variable -> variable.getKey() + "=" + variable.getValue())
                        .toList());
        ObjectNode capabilities = process.putObject("capabilities");
        for (String set : List.of("bounding", "effective", "permitted")) {
            ArrayNode all = capabilities.putArray(set);
            if (uid == 0 || set.equals("bounding")) {
                strings(all, CAPABILITIES.keySet().stream().sorted().toList());
            }
        }
    }

    private void mounts(ArrayNode all) {
        mount(all, "/proc", "proc", "proc", "nosuid", "noexec", "nodev");
        mount(all, "/dev", "tmpfs", "tmpfs", "nosuid", "strictatime", "mode=755", "size=65536k");
        mount(all, "/dev/pts", "devpts", "devpts", "nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620");
        // As large as the task's memory allows: data loaders share much by it.
        mount(all, "/dev/shm", "tmpfs", "shm", "nosuid", "noexec", "nodev", "mode=1777");
        mount(all, "/dev/mqueue", "mqueue", "mqueue", "nosuid", "noexec", "nodev");
        mount(all, "/sys", "sysfs", "sysfs", "nosuid", "noexec", "nodev", "ro");
        mount(all, "/sys/fs/cgroup", "cgroup", "cgroup", "nosuid", "noexec", "nodev", "relatime", "ro");
        for (Mount mount : mounts) {
            mount(
                    all,
                    mount.getTarget().isEmpty() ? mount.getSource() : mount.getTarget(),
                    "bind",
                    mount.getSource(),
                    "rbind",

                    // What an automounter mounts later must appear in the container too.
                    "rslave",
                    "nosuid",
                    "nodev",
                    mount.getReadOnly() ? "ro" : "rw");
        }
    }

    private static void mount(ArrayNode all, String destination, String type, String source, String... options) {
        ObjectNode mount = all.addObject();
        mount.put("destination", destination).put("type", type).put("source", source);
        strings(mount.putArray("options"), List.of(options));
    }

    private void linux(ObjectNode linux) {
        ArrayNode namespaces = linux.putArray("namespaces");
        for (String kind : List.of("pid", "ipc", "mount", "cgroup")) {
            namespaces.addObject().put("type", kind);
        }
        if (ownNetwork) {
            namespaces.addObject().put("type", "network");
        }
        cgroup.ifPresent(own -> own.applyTo(linux));
        strings(linux.putArray("maskedPaths"), HIDDEN);
        strings(linux.putArray("readonlyPaths"), UNCHANGED);
        linux.withArray("/resources/devices").addObject().put("allow", false).put("access", "rwm");
        devices.forEach((file, device) -> addDevice(linux, file, device));
    }

    /** Creates a device file in the container, and allows its use. */
    static void addDevice(ObjectNode linux, String file, DeviceNode device) {
        String type = device.block() ? "b" : "c";
        linux.withArray("/resources/devices")
                .addObject()
                .put("allow", true)
                .put("type", type)
                .put("major", device.major())
                .put("minor", device.minor())
                .put("access", "rw");
        linux.withArray("/devices")
                .removeIf(present -> present.path("path").asText().equals(file))
                .addObject()
                .put("path", file)
                .put("type", type)
                .put("major", device.major())
                .put("minor", device.minor())
                .put("fileMode", 0666)
                .put("uid", 0)
                .put("gid", 0);
    }

    private static void strings(ArrayNode array, List<String> texts) {
        texts.forEach(array::add);
    }
}
