package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.ContainerStepSupport;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.launch.DriverSettings;
import io.surestate.agent.launch.StepImages;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.CdiSpecs;
import io.surestate.agent.oci.ContainerDrivers;
import io.surestate.agent.oci.ContainerOptions;
import io.surestate.agent.oci.ImageCache;
import io.surestate.agent.oci.ImageStore;
import io.surestate.agent.oci.ImageUnpacker;
import io.surestate.agent.oci.SeccompProfile;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.agent.registry.ImagePulls;
import io.surestate.agent.registry.PullLeftovers;
import io.surestate.agent.registry.RegistryImages;
import io.surestate.api.Names;
import io.surestate.api.node.ContainerSteps;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.Quantity;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires the image cache, the pulls and the container runtime of a node. */
final class ContainersAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(ContainersAssembly.class);
    private static final long MAINTENANCE_MILLIS = 1_000;

    private ContainersAssembly() {}

    /** Empty if the node cannot run containers. */
    static Optional<Containers> of(
            AgentConfig config, Tools tools, DataDir dataDir, AgentThreads threads, ProcessTable table)
            throws IOException {
        AgentConfig.Drivers drivers = set(config.drivers());
        ContainersConfig containers = set(config.containers());
        String named = set(drivers.runtime());
        Optional<Path> runtime = Containers.find(named.isEmpty() ? List.of("runc", "crun") : List.of(named));
        if (!named.isEmpty() && runtime.isEmpty()) {
            throw new IllegalStateException(Names.message("drivers.runtime", named, "a program on this node"));
        }
        if (runtime.isEmpty() || !tools.privileged()) {
            return Optional.empty();
        }
        requireExisting("containers.authFile", set(containers.authFile()));
        requireExisting("containers.certDir", set(containers.certDir()));
        // The library would otherwise be copied to /tmp, where many sites allow no programs.
        System.setProperty("ZstdTempFolder", dataDir.path().resolve("lib").toString());
        ImageCache cache = new ImageCache(
                dataDir.path().resolve("images"),
                Quantity.bytes("cacheSize", set(containers.cacheSize())),
                () -> Containers.used(dataDir.tasks()));
        new PullLeftovers(cache.directory()).remove(table);
        ImageUnpacker unpacker = new ImageUnpacker(true, imageBytesMax(config));
        ImagePulls pulls = new ImagePulls(new RegistryImages(containers.policy(), cache, unpacker), threads.commands());
        threads.repeatPoll("images", pulls::maintain, MAINTENANCE_MILLIS);
        return Optional.of(new Containers(
                new ImageStore(allowed(drivers.images()), cache, unpacker),
                pulls,
                runtime.get(),
                dataDir.path().resolve("containers"),
                allowed(drivers.mounts()),
                new ContainerOptions(
                        init(set(containers.init())), seccomp(set(containers.seccomp())), drivers(config))));
    }

    /** Steps in squashfs files need no OCI runtime, so every node has this. */
    static StepImages stepImages(AgentConfig config, DriverSettings settings) {
        return new StepImages(settings, drivers(config), imageBytesMax(config));
    }

    /**
     * Labels a node that cannot start steps in containers, or not under its own seccomp profile, so that srun outside a job gives
     * each task a container instead.
     */
    static NodeSpec withStepSupport(NodeSpec machine, ContainersConfig containers) {
        Optional<String> problem = set(containers.seccomp()).isEmpty()
                ? ContainerStepSupport.problem(
                        Optional.ofNullable(System.getenv("SURESTATE_HOME")).map(Path::of))
                : Optional.of("containers.seccomp is set, and steps have only the built-in profile");
        if (problem.isEmpty()
                || machine.getLabelsList().stream()
                        .anyMatch(label -> label.getKey().equals(ContainerSteps.LABEL))) {
            return machine;
        }
        LOG.info("srun outside a job starts a container for each task: {}", problem.get());
        return machine.toBuilder()
                .addLabels(Label.newBuilder().setKey(ContainerSteps.LABEL).setValue("false"))
                .build();
    }

    private static long imageBytesMax(AgentConfig config) {
        return Quantity.bytes("imageSize", set(set(config.containers()).imageSize()));
    }

    private static ContainerDrivers drivers(AgentConfig config) {
        return new ContainerDrivers(cdiSpecs(config), Path.of("/"));
    }

    static CdiSpecs cdiSpecs(AgentConfig config) {
        return new CdiSpecs(allowed(set(config.containers()).cdiDirectories()).roots());
    }

    static AllowedDirectories allowed(@Nullable List<String> directories) {
        return new AllowedDirectories(set(directories).stream().map(Path::of).toList());
    }

    /** skopeo would ignore it. */
    private static void requireExisting(String key, String path) {
        if (!path.isEmpty() && !Files.exists(Path.of(path))) {
            throw new IllegalStateException(Names.message(key, path, "a path that exists on this node"));
        }
    }

    private static Optional<Path> init(String named) {
        if (named.isEmpty()) {
            return ContainerOptions.findInit();
        }
        return named.equals(ContainersConfig.NO_INIT)
                ? Optional.empty()
                : Optional.of(Tools.path(named)
                        .orElseThrow(() -> new IllegalStateException(
                                Names.message("containers.init", named, "a program on this node"))));
    }

    private static Optional<ObjectNode> seccomp(String file) {
        if (file.isEmpty() || file.equals(ContainersConfig.UNCONFINED)) {
            return file.isEmpty() ? Optional.of(SeccompProfile.standard()) : Optional.empty();
        }
        try {
            // A runtime ignores the conditions of Docker's format, and would allow what they forbid.
            if (new ObjectMapper().readTree(new File(file)) instanceof ObjectNode profile
                    && profile.has("defaultAction")
                    && profile.findValue("includes") == null) {
                return Optional.of(profile);
            }
        } catch (IOException unreadable) {
            throw new IllegalStateException(
                    Names.message("containers.seccomp", file, "a readable JSON file"), unreadable);
        }
        throw new IllegalStateException(Names.message(
                "containers.seccomp", file, "an OCI seccomp object with defaultAction, without Docker's includes"));
    }
}
