package io.surestate.agent.oci;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.agent.host.Tools;
import io.surestate.agent.proc.ContainerProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a node adds to every container.
 *
 * @param init a statically linked program that becomes PID 1, reaps orphans and forwards signals; empty = the task's is PID 1
 * @param seccomp as {@code linux.seccomp} of an OCI runtime configuration; empty = unconfined
 */
public record ContainerOptions(Optional<Path> init, Optional<ObjectNode> seccomp, ContainerDrivers drivers) {
    /** The first init program that is installed. */
    public static Optional<Path> findInit() {
        return Stream.of("catatonit", "/usr/libexec/podman/catatonit", "tini-static", "docker-init")
                .flatMap(name -> Tools.path(name).stream())
                .findFirst();
    }

    /** Adds them to a runtime configuration. */
    public void applyTo(ObjectNode spec, GrantedDevices devices) throws IOException {
        init.ifPresent(program -> {
            spec.withArray("/process/args").insert(0, ContainerProcesses.INIT).insert(1, "--");
            spec.withArray("/mounts")
                    .addObject()
                    .put("destination", ContainerProcesses.INIT)
                    .put("type", "bind")
                    .put("source", program.toString())
                    .putArray("options")
                    .add("bind")
                    .add("ro")
                    .add("nosuid");
        });
        seccomp.ifPresent(profile -> spec.withObject("/linux").set("seccomp", profile));
        drivers.applyTo(spec, devices);
    }
}
