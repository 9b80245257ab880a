package io.surestate.testkit.node;

import static org.awaitility.Awaitility.await;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListAllocationsRequest;
import io.surestate.api.v1.ListAllocationsResponse;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.TaskGroup;
import io.surestate.manifest.hardware.FakeNodes;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;

/** Runs a server and an agent with simulated NVL72 racks, whose trays the test changes through their files. */
final class SimulatedRacks implements AutoCloseable {
    static final int TRAYS = 18;
    private static final Duration LIMIT = Duration.ofMinutes(4);

    final ClusterLayout layout;
    final Api api;
    private final ProcessCluster cluster;
    private final Path fabric;

    SimulatedRacks(Path directory) throws IOException {
        layout = ClusterLayout.of(directory, 1);
        cluster = ProcessCluster.withEmbeddedServers(layout);
        api = Api.of(layout);
        fabric = Files.createDirectories(cluster.agentDirectory("racks").resolve("fabric"));
    }

    void start(int racks) {
        cluster.startFakeNodes("racks", racks + "xnvl72");
        await().atMost(LIMIT).ignoreExceptions().until(() -> nodes().size() == racks * TRAYS);
    }

    /** Writes a tray's file, or removes it if the text is empty. */
    void set(int tray, String text) throws IOException {
        Path file = fabric.resolve(FakeNodes.name(tray));
        if (text.isEmpty()) {
            Files.deleteIfExists(file);
        } else {
            Files.writeString(file, text + "\n");
        }
    }

    /** Makes a tray fall silent. */
    void switchOff(int tray) throws IOException {
        Files.createFile(Files.createDirectories(fabric.resolveSibling("down")).resolve(FakeNodes.name(tray)));
    }

    /** Makes the repairs of a tray fail while the returned file exists. */
    Path failRepair(int tray) throws IOException {
        return Files.createFile(fabric.resolveSibling("repair-fails").resolve(FakeNodes.name(tray)));
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(250)).untilAsserted(assertion);
    }

    /** Returns a job that runs for an hour, with so many tasks of so many GPUs. */
    static Job.Builder job(String name, int tasks, int gpus) {
        Job.Builder job = Api.shellJob(name, tasks, "true").toBuilder();
        TaskGroup.Builder group = job.getSpecBuilder().getGroupsBuilder(0);
        group.addEnvBuilder().setName("FAKE_RUN_MILLIS").setValue("3600000");
        group.getResourcesBuilder()
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(gpus);
        return job;
    }

    /** Returns the nodes in the order of their numbers. */
    List<Node> nodes() {
        List<Node> nodes = new ArrayList<>();
        ListNodesRequest.Builder request = ListNodesRequest.newBuilder();
        do {
            ListNodesResponse page = api.client().call(NodesGrpc.getListNodesMethod(), request.build(), LIMIT);
            nodes.addAll(page.getNodesList());
            request.getPageBuilder().setToken(page.getPage().getNextPageToken());
        } while (!request.getPage().getToken().isEmpty());
        return nodes;
    }

    List<Allocation> allocations() {
        List<Allocation> all = new ArrayList<>();
        ListAllocationsRequest.Builder request = ListAllocationsRequest.newBuilder();
        do {
            ListAllocationsResponse page =
                    api.client().call(LedgerGrpc.getListAllocationsMethod(), request.build(), LIMIT);
            all.addAll(page.getAllocationsList());
            request.getPageBuilder().setToken(page.getPage().getNextPageToken());
        } while (!request.getPage().getToken().isEmpty());
        return all;
    }

    static String domain(Node node) {
        return Supernodes.nvlinkDomain(node.getSpec());
    }

    /** Returns each condition with the first word of its reason. */
    static String conditions(Node node) {
        return node.getStatus().getConditionsList().stream()
                .map(SimulatedRacks::brief)
                .collect(Collectors.joining(", "));
    }

    private static String brief(NodeCondition condition) {
        return condition.getName() + " " + condition.getReason().split("[: ]", 2)[0];
    }

    @Override
    public void close() {
        api.close();
        cluster.close();
    }
}
