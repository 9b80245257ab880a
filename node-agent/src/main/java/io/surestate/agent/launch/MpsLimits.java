package io.surestate.agent.launch;

import io.surestate.agent.device.MpsDaemon;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.agent.host.Account;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceShare;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The variables and mounts that enforce a task's GPU share through CUDA MPS. Immutable.
 *
 * @param environment overrides the job's own variables
 * @param mounts that a container needs to reach the daemon (NVIDIA/k8s-device-plugin, internal/plugin/mps.go)
 */
public record MpsLimits(Map<String, String> environment, List<Path> mounts) {
    private static final MpsLimits NONE = new MpsLimits(Map.of(), List.of());
    private static final int WHOLE_MILLI = 1_000;
    private static final int MILLI_PER_PERCENT = 10;

    /**
     * Probes the daemon if the task needs it; may be slow.
     *
     * @param granted the devices that the task sees
     * @param account that it runs as; empty = the agent's
     * @throws IOException if its share should be enforced and would not be
     */
    public static MpsLimits of(
            DesiredTask task, GrantedDevices granted, Optional<Account> account, DriverSettings settings)
            throws IOException {
        Map<Integer, Integer> held = task.getAllocation().getClaim().getDevicesList().stream()
                .collect(Collectors.toMap(DeviceShare::getOrdinal, DeviceShare::getMilli, Integer::sum));
        // In the order of CUDA_VISIBLE_DEVICES.
        List<Device> visible = granted.visible().stream()
                .filter(device -> device.getVendor().equals("NVIDIA"))
                .toList();
        List<Device> shared = visible.stream()
                .filter(MpsDaemon::supports)
                .filter(gpu -> held.getOrDefault(gpu.getOrdinal(), WHOLE_MILLI) < WHOLE_MILLI)
                .toList();
        if (shared.isEmpty() || settings.mps().isEmpty()) {
            return NONE;
        }
        MpsDaemon daemon = settings.mps().get();
        Predicate<Device> served = daemon.probe();
        if (shared.stream().noneMatch(served)) {
            return NONE;
        }
        if (!visible.stream().allMatch(served)) {
            throw new IOException("CUDA MPS serves only some of the task's GPUs (expected: all or none)");
        }

        if (account.isPresent()) {
            checkAccess(account.get(), daemon.pipeDirectory());
        }
        // One percentage applies to all GPUs of a process.
        int milli = shared.stream()
                .mapToInt(gpu -> held.getOrDefault(gpu.getOrdinal(), WHOLE_MILLI))
                .min()
                .orElseThrow();
        return new MpsLimits(
                Map.of(
                        "CUDA_MPS_PIPE_DIRECTORY", daemon.pipeDirectory().toString(),
                        "CUDA_MPS_ACTIVE_THREAD_PERCENTAGE", Integer.toString(Math.max(1, milli / MILLI_PER_PERCENT)),
                        "CUDA_MPS_PINNED_DEVICE_MEM_LIMIT", memoryLimits(visible, held, milli)),
                List.of(daemon.pipeDirectory(), Path.of("/dev/shm")));
    }

    /**
     * {@code 0=20480M}, by the index that the client sees (aws/amazon-ecs-agent, ecs-agent/utils/mps/mps.go). Limits by UUID were found
     * to be ignored (https://github.com/NVIDIA/k8s-device-plugin/pull/572).
     */
    private static String memoryLimits(List<Device> visible, Map<Integer, Integer> held, int defaultMilli) {
        List<String> limits = new ArrayList<>();
        for (Device gpu : visible) {
            long mebibytes =
                    (gpu.getMemoryBytes() >> 20) * held.getOrDefault(gpu.getOrdinal(), defaultMilli) / WHOLE_MILLI;
            limits.add(limits.size() + "=" + Math.max(1, mebibytes) + "M");
        }
        return String.join(",", limits);
    }

    /** The socket's name is from the daemon's log in https://github.com/NVIDIA/k8s-device-plugin/issues/764. */
    private static void checkAccess(Account account, Path pipeDirectory) throws IOException {
        Path socket = pipeDirectory.resolve("control");
        if (!account.canWrite(socket)) {
            throw new IOException("CUDA MPS: user " + account.name() + " cannot write to " + socket);
        }
    }

    /** The task's variables with these limits. */
    Map<String, String> applyTo(Map<String, String> variables) {
        Map<String, String> all = new LinkedHashMap<>(variables);
        all.putAll(environment);
        return all;
    }
}
