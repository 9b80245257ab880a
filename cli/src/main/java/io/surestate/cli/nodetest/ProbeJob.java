package io.surestate.cli.nodetest;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Builds the job that runs {@code probe.sh} on one node. It asks for devices and memory only, as a user's job would. */
final class ProbeJob {
    static final String GROUP = "probe";

    private static final String SCRIPT = script("probe.sh");
    private static final String HOST_SCRIPT = script("host.sh");

    /** With the default, a probe would wait until its devices' share of the node's cores is free. */
    private static final long MILLICORES = 100;

    /**
     * What all probes of one command have in common.
     *
     * @param image empty = none
     */
    record Options(String image, List<String> pullSecrets, Duration limit) {}

    private ProbeJob() {}

    /** @param deadlineMillis when the cluster ends the job if ssctl is no longer there to cancel it */
    static Job of(String name, TestedNode node, Options options, long deadlineMillis) {
        String files = node.free().stream()
                .flatMap(device -> device.getFilesList().stream())
                .distinct()
                .collect(Collectors.joining("\n"));
        String script = options.image().isEmpty() ? "root=\n" + HOST_SCRIPT + "\n" + SCRIPT : SCRIPT;
        Job.Builder job = Job.newBuilder().setName(name);
        job.getSpecBuilder()
                .setType(JobType.JOB_TYPE_BATCH)
                .setTimeLimitMillis(options.limit().toMillis())
                .setDeadlineMillis(deadlineMillis)
                .addGroupsBuilder()
                .setName(GROUP)
                .setCount(1)
                .addNodeSelector("name=" + node.name())
                .setImage(options.image())
                .addAllImagePullSecrets(options.pullSecrets())
                .addAllCommand(List.of("/bin/sh", "-c", script, GROUP, files, String.join("\n", node.libraries())))
                .getResourcesBuilder()
                .setCpuMillicores(MILLICORES)
                .setCpuBurst(true)
                .setMemoryBytes(node.memoryBytes())
                .addAllDevices(requests(node.free().subList(0, node.requested())));
        return job.build();
    }

    private static List<DeviceRequest> requests(List<Device> devices) {
        Map<DeviceRequest, Integer> counts = new LinkedHashMap<>();
        devices.forEach(device -> counts.merge(
                DeviceRequest.newBuilder()
                        .setKind(device.getKind())
                        .setModel(device.getModel())
                        .setPartition(device.getPartition())
                        .build(),
                1,
                Integer::sum));
        return counts.entrySet().stream()
                .map(line -> line.getKey().toBuilder().setCount(line.getValue()).build())
                .toList();
    }

    /** Without comments and empty lines, since each job stores it. */
    static String script(String name) {
        try (InputStream in = Objects.requireNonNull(ProbeJob.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .collect(Collectors.joining("\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
