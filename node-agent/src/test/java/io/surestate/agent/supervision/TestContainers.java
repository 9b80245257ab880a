package io.surestate.agent.supervision;

import io.surestate.agent.launch.Containers;
import io.surestate.agent.oci.AllowedDirectories;
import io.surestate.agent.oci.CdiSpecs;
import io.surestate.agent.oci.ContainerDrivers;
import io.surestate.agent.oci.ContainerOptions;
import io.surestate.agent.oci.ImageCache;
import io.surestate.agent.oci.ImageStore;
import io.surestate.agent.oci.ImageUnpacker;
import io.surestate.agent.oci.SeccompProfile;
import io.surestate.agent.registry.ImagePulls;
import io.surestate.agent.registry.RegistryImages;
import io.surestate.agent.registry.RegistryPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Containers as a node has them by default, with all files below one directory. */
final class TestContainers {
    private TestContainers() {}

    static Containers in(Path data, Path runtime, AllowedDirectories images, AllowedDirectories mounts) {
        ImageCache cache = new ImageCache(data.resolve("images"), 1 << 30, Set::of);
        ImageUnpacker unpacker = new ImageUnpacker(true, 1 << 30);
        RegistryPolicy none = new RegistryPolicy(List.of(), Map.of(), List.of(), "", "", Duration.ofMinutes(1));
        return new Containers(
                new ImageStore(images, cache, unpacker),
                new ImagePulls(new RegistryImages(none, cache, unpacker), Runnable::run),
                runtime,
                data.resolve("containers"),
                mounts,
                new ContainerOptions(
                        ContainerOptions.findInit(),
                        Optional.of(SeccompProfile.standard()),
                        new ContainerDrivers(new CdiSpecs(List.of(data.resolve("cdi"))), data.resolve("host"))));
    }
}
