package io.surestate.server.subsystem.pool;

import io.surestate.api.Names;
import io.surestate.api.NodePools;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.NodePool;
import io.surestate.server.controller.Controller;
import io.surestate.server.provider.PoolProvider;
import io.surestate.server.provider.ProviderConfig;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.subsystem.prediction.DemandForecasts;
import io.surestate.server.subsystem.scheduling.SchedulingLoop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Node pools and their providers. Its threads start with the first pool that has a provider. */
public final class PoolSubsystem implements Subsystem {
    private static final int BMC_THREADS = 32;

    /** Each term has at most one task waiting, and those of ended terms return at once. */
    private static final int WAITING_MAX = 1_000;

    /** Pools that follow the forecast cover the median demand. */
    private static final double QUANTILE = 0.5;

    private final Map<String, ProviderConfig> configs = new TreeMap<>();
    private final PoolController controller;

    public PoolSubsystem(
            ServerContext server,
            SchedulingLoop scheduling,
            DemandForecasts forecasts,
            List<ProviderConfig> providers) {
        Map<String, ProviderRunner> runners = new TreeMap<>();
        for (ProviderConfig config : providers) {
            String name = String.valueOf(config.name());
            configs.put(name, config);
            PoolProvider provider = config.open(
                    server.threads().timers("surestate-bmc-" + name, BMC_THREADS),
                    server.controllers().monotonicNanos());
            runners.put(
                    name,
                    new ProviderRunner(
                            provider,
                            server.threads().worker("surestate-provider-" + name, WAITING_MAX),
                            config.limit()));
        }
        controller = new PoolController(
                server.controllers(),
                scheduling,
                (resource, ahead) ->
                        forecasts.clusterQuantile(resource, QUANTILE, ahead).orElse(0),
                server.threads().worker("surestate-autoscaler", WAITING_MAX),
                runners);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(controller);
    }

    @Override
    public Optional<String> problem(ConfigResource resource) {
        NodePool pool = resource.getPool();
        if (!NodePools.isElastic(pool)) {
            return Optional.empty();
        }
        ProviderConfig config = configs.get(pool.getProvider());
        if (config == null) {
            return Optional.of(Names.message(
                    "provider",
                    pool.getProvider(),
                    "one of the servers' poolProviders: "
                            + (configs.isEmpty() ? "there are none" : String.join(", ", configs.keySet()))));
        }
        return config.unknownNode(NodePools.names(pool))
                .map(node -> Names.message("node", node, "one whose BMC provider " + pool.getProvider() + " knows"));
    }
}
