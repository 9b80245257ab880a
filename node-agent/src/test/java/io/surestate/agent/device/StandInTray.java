package io.surestate.agent.device;

import io.surestate.agent.core.NodeSnapshot;
import io.surestate.agent.discovery.SysfsDevices;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Runs the agent's discovery on four GPUs whose nvidia-smi prints what the test sets. */
final class StandInTray {
    static final String CLUSTER = "5e1f0c3a-0000-4000-8000-00000000aa01";
    static final int LINKS = 18;

    final String[] xml = new String[4];
    final int[] active = {LINKS, LINKS, LINKS, LINKS};
    String model = "NVIDIA GB200";
    boolean driverLoaded = true;
    boolean omitsInactiveLinks;

    private final Path root;
    private DeviceSource source;
    private DeviceWatch watch;

    StandInTray(Path root) {
        this.root = root;
        set(registered(7, "<summary>Healthy</summary>"));
        FakeTools.write(root, "nvidia-smi", """
                cd "${0%/*}"; echo "$1" >> calls
                [ -s ./-q ] || { echo 'NVIDIA-SMI has failed because it could not communicate with the driver'; exit 9; }
                exec cat "./$1"
                """);
        restartAgent();
    }

    static String registered(int clique, String health) {
        return "<fabric><state>Completed</state><status>Success</status><cliqueId>" + clique
                + "</cliqueId><clusterUuid>" + CLUSTER + "</clusterUuid><health>" + health + "</health></fabric>";
    }

    void set(String all) {
        Arrays.fill(xml, all);
    }

    void restartAgent() {
        Program.Bounds bounds = new Program.Bounds(root + ":/usr/bin:/bin", Duration.ofSeconds(20), 1 << 20);
        source = new NvidiaSource(bounds, new SysfsDevices(root.resolve("proc"), root.resolve("sys")));
        watch = new DeviceWatch(
                NodeSpec.getDefaultInstance(),
                List.of(source),
                root.resolve("devices"),
                Map.of(source.name(), new NvidiaReadiness(root, bounds, () -> "")));
    }

    NodeSnapshot poll(int times) {
        StringBuilder gpus = new StringBuilder("<nvidia_smi_log><attached_gpus>4</attached_gpus>\n");
        StringBuilder links = new StringBuilder();
        StringBuilder matrix = new StringBuilder("\tGPU0\tGPU1\tGPU2\tGPU3\n");
        for (int gpu = 0; gpu < 4; gpu++) {
            gpus.append("<gpu id=\"00000000:0%d:00.0\"><product_name>%s</product_name><uuid>GPU-%d</uuid>%s</gpu>\n"
                    .formatted(gpu, model, gpu, xml[gpu]));
            links.append("GPU %d: %s (UUID: GPU-%d)\n".formatted(gpu, model, gpu))
                    .append(links(gpu));
            matrix.append("GPU").append(gpu);
            for (int peer = 0; peer < 4; peer++) {
                int count = Math.min(active[gpu], active[peer]);
                matrix.append(peer == gpu ? "\t X " : count == 0 ? "\tSYS" : "\tNV" + count);
            }
            matrix.append('\n');
        }
        write("-q", driverLoaded ? gpus + "</nvidia_smi_log>\n" : "");
        write("nvlink", omitsInactiveLinks ? links.toString().replaceAll("(?i).*inactive.*\n", "") : links.toString());
        write("topo", matrix.toString());
        for (int i = 0; i < times; i++) {
            watch.refresh(source);
        }
        return watch.snapshot();
    }

    private String links(int gpu) {
        StringBuilder lines = new StringBuilder();
        for (int link = 0; link < LINKS; link++) {
            lines.append("\t Link ").append(link).append(link < active[gpu] ? ": 53.125 GB/s\n" : ": <inactive>\n");
        }
        return active[gpu] == 0
                ? "NVML: Unable to retrieve NVLink information as all links are inActive\n"
                : lines.toString();
    }

    NodeSnapshot settle() {
        return poll(NvlinkPolling.POLLS_BETWEEN_READINGS + Conditions.POLLS_UNTIL_CLEARED);
    }

    void write(String file, String text) {
        try {
            Files.createDirectories(root.resolve(file).getParent());
            Files.writeString(root.resolve(file), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    DeviceWatch watch() {
        return watch;
    }

    String domain() {
        return Supernodes.nvlinkDomain(watch.snapshot().spec());
    }

    Map<String, String> conditions() {
        return watch.snapshot().conditions().getConditionsList().stream()
                .collect(Collectors.toMap(NodeCondition::getName, NodeCondition::getReason));
    }
}
