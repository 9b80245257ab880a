package io.surestate.agent;

import static io.surestate.agent.AgentConfig.set;

import io.surestate.agent.device.NvidiaReadiness;
import io.surestate.agent.device.Readiness;
import io.surestate.agent.device.VendorSources;
import io.surestate.agent.launch.Containers;
import io.surestate.agent.oci.ContainerDrivers;
import io.surestate.api.DeviceCondition;
import io.surestate.daemon.Program;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Wires the checks of whether tasks could use a node's accelerators. */
final class ReadinessAssembly {
    private ReadinessAssembly() {}

    /** By the name of a device source. */
    static Map<String, Readiness> of(AgentConfig config, Program.Bounds bounds, Optional<Containers> containers) {
        Optional<ContainerDrivers> drivers = containers.map(own -> own.options().drivers());
        Set<DeviceCondition> ignored = set(set(config.discovery()).ignoreConditions()).stream()
                .flatMap(name -> DeviceCondition.named(name).stream())
                .collect(Collectors.toSet());
        Readiness nvidia = new NvidiaReadiness(
                        Path.of("/"),
                        bounds,
                        () -> drivers.map(ContainerDrivers::nvidiaProblem).orElse(""))
                .unless(DeviceCondition.IMEX, ImexAssembly.daemon(config)::refresh);
        Readiness ascend = (devices, finding) -> Map.of(
                DeviceCondition.ASCEND_DRIVER,
                () -> drivers.map(own -> own.ascendProblem(devices)).orElse(""));
        return VendorSources.readiness(nvidia.ignoring(ignored), ascend.ignoring(ignored));
    }
}
