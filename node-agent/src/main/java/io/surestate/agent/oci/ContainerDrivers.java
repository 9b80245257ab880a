package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.agent.environment.DeviceFiles;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.agent.environment.VisibleDevices;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a container the user-space driver of its accelerators, and says when the node cannot. NVIDIA's comes from a CDI
 * spec, and Ascend's from a spec or else its installation. AMD's is part of the image. Thread-safe; may be slow.
 *
 * @param root the node's root directory
 */
public record ContainerDrivers(CdiSpecs cdi, Path root) {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerDrivers.class);
    private static final String REGENERATE = "nvidia-ctk cdi generate --output=/etc/cdi/nvidia.yaml";

    void applyTo(ObjectNode spec, GrantedDevices granted) throws IOException {
        if (granted.visible().isEmpty()) {
            return;
        }
        CdiSpecs.Content specs = cdi.read();
        specs.ignored().forEach(reason -> LOG.warn("CDI spec ignored: {}", reason));
        List<CdiSpecs.Entry> entries = specs.entries();
        List<CdiSpecs.Entry> selected = CdiSelection.ofDevices(entries, granted);
        Set<ContainerEdits> edits = new LinkedHashSet<>();
        selected.forEach(entry -> edits.addAll(List.of(entry.common(), entry.own())));
        if (has(granted, VisibleDevices.NVIDIA)) {
            if (CdiSelection.withNvidiaDriver(selected).isEmpty()) {
                CdiSelection.withNvidiaDriver(entries).stream().findFirst().ifPresent(any -> edits.add(any.common()));
            }
            edits.addAll(gpuDirect(entries, spec));
        }
        AscendDriver ascend = new AscendDriver(root);
        if (has(granted, VisibleDevices.HUAWEI) && !hasMounts(selected) && ascend.hasLibraries()) {
            edits.add(ContainerEdits.ofHost(root, notMounted(ascend.paths(), spec), ascend.busDevices()));
            ascend.addLibraryPath(spec);
        }
        ContainerEdits.apply(edits, spec, granted.deniedFiles());
    }

    /** What GDRCopy and GPUDirect Storage need: by their specs if there are any, and where their drivers put it. */
    private List<ContainerEdits> gpuDirect(List<CdiSpecs.Entry> entries, ObjectNode spec) {
        List<ContainerEdits> edits = new ArrayList<>();
        List<String> devices = DeviceFiles.list(root.resolve("dev"), "{gdrdrv,nvidia-fs[0-9]*}").stream()
                .map(file -> "/dev/" + file.getFileName())
                .toList();
        boolean storage = devices.stream().anyMatch(file -> file.startsWith("/dev/nvidia-fs"));
        edits.add(ContainerEdits.ofHost(
                root, storage ? notMounted(List.of("/run/udev", "/etc/cufile.json"), spec) : List.of(), devices));
        CdiSelection.gpuDirect(entries).stream()
                .filter(entry -> CdiSelection.outdated(entry).isEmpty())
                .forEach(entry -> edits.addAll(List.of(entry.common(), entry.own())));
        return edits;
    }

    /** Why a container would get no NVIDIA driver; empty = it would get one. */
    public String nvidiaProblem() {
        try {
            CdiSpecs.Content specs = cdi.read();
            List<CdiSpecs.Entry> drivers = Stream.concat(
                            CdiSelection.withNvidiaDriver(specs.entries()).stream(),
                            CdiSelection.withOwnNvidiaDriver(specs.entries()).stream())
                    .toList();
            if (drivers.isEmpty()) {
                return "no CDI spec in " + cdi.directories() + " has NVIDIA's driver"
                        + specs.ignored().stream()
                                .findFirst()
                                .map(reason -> ", and " + reason)
                                .orElse("")
                        + "; run " + REGENERATE;
            }
            return drivers.stream()
                    .flatMap(entry -> CdiSelection.outdated(entry).stream())
                    .findFirst()
                    .map(outdated -> outdated + "; delete the spec, and run " + REGENERATE)
                    .orElse("");
        } catch (IOException unreadable) {
            return "cannot list the CDI specs: " + unreadable + "; check containers.cdiDirectories";
        }
    }

    /** Why a container would get no driver for this node's NPUs; empty = it would get one. */
    public String ascendProblem(NodeSpec node) {
        AscendDriver ascend = new AscendDriver(root);
        if (!ascend.isLoaded() || ascend.hasLibraries()) {
            return "";
        }
        Claim.Builder all = Claim.newBuilder();
        node.getDevicesList().forEach(device -> all.addDevicesBuilder().setOrdinal(device.getOrdinal()));
        try {
            return hasMounts(CdiSelection.ofDevices(cdi.read().entries(), GrantedDevices.of(all.build(), node)))
                    ? ""
                    : ascend.libraries() + " is missing; install the driver, or mount it into the agent's pod";
        } catch (IOException unreadable) {
            return "cannot list the CDI specs: " + unreadable + "; check containers.cdiDirectories";
        }
    }

    private static boolean has(GrantedDevices granted, String vendor) {
        return granted.visible().stream().anyMatch(device -> device.getVendor().equals(vendor));
    }

    private static boolean hasMounts(List<CdiSpecs.Entry> entries) {
        return entries.stream()
                .anyMatch(entry -> entry.common().hasMounts() || entry.own().hasMounts());
    }

    /** Leaves out the paths that the job mounts itself, in whole or in part. */
    private static List<String> notMounted(List<String> paths, ObjectNode spec) {
        List<Path> mounted = spec.path("mounts")
                .valueStream()
                .map(mount -> Path.of(mount.path("destination").asText()))
                .toList();
        return paths.stream()
                .filter(path -> mounted.stream()
                        .noneMatch(target -> Path.of(path).startsWith(target) || target.startsWith(path)))
                .toList();
    }
}
