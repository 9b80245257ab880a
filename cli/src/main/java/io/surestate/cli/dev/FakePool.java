package io.surestate.cli.dev;

import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTemplate;
import io.surestate.command.connect.Session;
import io.surestate.manifest.hardware.FakeNodes;
import java.util.Optional;
import java.util.stream.IntStream;

/** The simulated nodes of {@code ssctl dev} as a node pool. */
final class FakePool {
    static final String NAME = "fake";

    private static final long IDLE_MILLIS = 60_000;

    private FakePool() {}

    /** Creates or replaces it, with a template like the agent's simulated nodes. */
    static void apply(Session session, FakeNodes nodes) {
        // The template describes a GPU even if the nodes have none.
        NodeSpec node = new FakeNodes(1, 1, Optional.empty()).spec(0);
        Device gpu = node.getDevices(0);
        NodePool.Builder pool = NodePool.newBuilder()
                .setName(NAME)
                .setProvider(NAME)
                .setIdleTimeMillis(IDLE_MILLIS)
                .setPrice("1")
                .setTemplate(NodeTemplate.newBuilder()
                        .setCores(node.getNuma(0).getCoreIdsCount())
                        .setMemoryBytes(node.getMemoryBytes())
                        .setGpus(nodes.devices())
                        .setGpuModel(gpu.getModel())
                        .setGpuMemoryBytes(gpu.getMemoryBytes())
                        .setPower(node.getPower())
                        .setGpuMaxWatts(gpu.getMaxWatts())
                        .setGpuMinWatts(gpu.getMinWatts())
                        .setAttachesPools(true));
        IntStream.range(0, nodes.count()).forEach(number -> pool.addNodes(FakeNodes.name(number)));
        session.call(
                ConfigurationGrpc.getApplyResourcesMethod(),
                ApplyResourcesRequest.newBuilder()
                        .setHeader(session.header(""))
                        .addResources(ConfigResource.newBuilder().setPool(pool))
                        .build());
    }
}
