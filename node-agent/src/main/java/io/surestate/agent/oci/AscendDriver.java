package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.agent.discovery.SysfsFiles;
import io.surestate.agent.environment.DeviceFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files of Ascend's driver that a container needs. Sources: the Quickstart of vllm-ascend; the mount list of Ascend
 * Docker Runtime.
 *
 * @param root the node's root directory
 */
record AscendDriver(Path root) {
    private static final String INSTALL_INFO = "/etc/ascend_install.info";
    private static final Pattern PREFIX = Pattern.compile("(?mi)^Driver_Install_Path_Param=(/\\S*?)/*\\s*$");
    private static final String LIBRARY_PATH = "LD_LIBRARY_PATH=";

    /** Whether the kernel has the driver. */
    boolean isLoaded() {
        return Files.exists(root.resolve("dev/davinci_manager"));
    }

    boolean hasLibraries() {
        return Files.isDirectory(ContainerEdits.below(root, libraries()));
    }

    String libraries() {
        return directory() + "/lib64";
    }

    /** The driver, the management library and tool, and the configuration of the NPUs' own network. */
    List<String> paths() {
        return List.of(
                directory(),
                INSTALL_INFO,
                "/etc/hccn.conf",
                "/etc/hccl_rootinfo.json",
                "/usr/local/dcmi",
                "/usr/local/bin/npu-smi",
                "/usr/local/sbin/npu-smi");
    }

    /** The device files of the UnifiedBus, by which NPUs from the 950 on reach each other. */
    List<String> busDevices() {
        return Stream.of("/dev/ummu", "/dev/uburma")
                .flatMap(path -> Files.isDirectory(ContainerEdits.below(root, path))
                        ? DeviceFiles.list(ContainerEdits.below(root, path), "*").stream()
                                .map(file -> path + "/" + file.getFileName())
                        : Stream.of(path))
                .toList();
    }

    /** Appends the directories of the driver's libraries to the container's search path. */
    void addLibraryPath(ObjectNode spec) {
        String present = spec.at("/process/env")
                .valueStream()
                .map(JsonNode::asText)
                .filter(variable -> variable.startsWith(LIBRARY_PATH))
                .map(variable -> variable.substring(LIBRARY_PATH.length()))
                .findFirst()
                .orElse("");
        Set<String> directories = new LinkedHashSet<>(present.isEmpty() ? List.of() : List.of(present.split(":", -1)));
        directories.addAll(List.of(libraries() + "/common", libraries() + "/driver"));
        ContainerEdits.setVariable(spec, LIBRARY_PATH + String.join(":", directories));
    }

    private String directory() {
        Matcher prefix = PREFIX.matcher(SysfsFiles.text(ContainerEdits.below(root, INSTALL_INFO)));
        return (prefix.find() ? prefix.group(1) : "/usr/local/Ascend") + "/driver";
    }
}
