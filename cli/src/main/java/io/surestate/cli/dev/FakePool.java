package io.surestate.cli.dev;

import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodePower;
import io.surestate.api.v1.NodeTemplate;
import io.surestate.command.connect.Session;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Locale;
import java.util.stream.IntStream;

/** The simulated nodes of {@code ssctl dev} as a node pool. */
final class FakePool {
    static final String NAME = "fake";

    private static final int CORES = 64;
    private static final long MEMORY_BYTES = 512L << 30;
    private static final long GPU_MEMORY_BYTES = 80L << 30;
    private static final long BASE_WATTS = 1_000;
    private static final long GPU_MAX_WATTS = 700;
    private static final long GPU_MIN_WATTS = 200;
    private static final long IDLE_MILLIS = 60_000;

    private FakePool() {}

    /** Creates or replaces it, with a template like the agent's simulated nodes. */
    static void apply(Session session, int nodes, int gpus) {
        NodePool.Builder pool = NodePool.newBuilder()
                .setName(NAME)
                .setProvider(NAME)
                .setIdleTimeMillis(IDLE_MILLIS)
                .setPrice("1")
                .setTemplate(NodeTemplate.newBuilder()
                        .setCores(CORES)
                        .setMemoryBytes(MEMORY_BYTES)
                        .setGpus(gpus)
                        .setGpuModel("FAKE-GPU")
                        .setGpuMemoryBytes(GPU_MEMORY_BYTES)
                        .setPower(NodePower.newBuilder().setBaseWatts(BASE_WATTS))
                        .setGpuMaxWatts(GPU_MAX_WATTS)
                        .setGpuMinWatts(GPU_MIN_WATTS)
                        .setAttachesPools(true));
        if (session.status().getMeta().getFeatureLevel() < FeatureLevels.BOOT_FAULTS) {
            // The data directory is of an older release.
            pool.getTemplateBuilder()
                    .clearPower()
                    .clearGpuMaxWatts()
                    .clearGpuMinWatts()
                    .clearAttachesPools();
        }
        IntStream.range(0, nodes).forEach(number -> pool.addNodes(String.format(Locale.ROOT, "fake-%05d", number)));
        session.call(
                ConfigurationGrpc.getApplyResourcesMethod(),
                ApplyResourcesRequest.newBuilder()
                        .setHeader(session.header(""))
                        .addResources(ConfigResource.newBuilder().setPool(pool))
                        .build());
    }
}
