package io.surestate.cli.simulate;

import io.surestate.api.Names;
import io.surestate.command.CliException;
import io.surestate.scheduler.policy.PolicyFactory;
import io.surestate.sim.Progress;
import io.surestate.sim.openb.InflationExperiment;
import io.surestate.sim.openb.OpenbNode;
import io.surestate.sim.openb.OpenbPod;
import io.surestate.sim.openb.OpenbPolicies;
import io.surestate.sim.openb.OpenbReader;
import io.surestate.sim.openb.PolicyResult;
import io.surestate.sim.trace.TraceBounds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/** Compares placement policies on the same pods. Not thread-safe; seeds run in parallel. */
final class PlacementSimulation {
    private static final List<String> POLICY_DEFAULT = List.of("surestate");

    private final Map<String, PolicyFactory> policies;
    private final List<String> schedulers;
    private final InflationExperiment experiment;
    private final List<Long> seeds;

    private PlacementSimulation(
            Map<String, PolicyFactory> policies,
            List<String> schedulers,
            InflationExperiment experiment,
            List<Long> seeds) {
        this.schedulers = schedulers;
        this.policies = policies;
        this.experiment = experiment;
        this.seeds = seeds;
    }

    /** Validates the options and reads both files. */
    static PlacementSimulation of(
            TraceFile trace,
            List<String> policies,
            List<String> schedulers,
            TraceFile cluster,
            PlacementOptions options) {
        double inflate = options.inflate();
        List<Long> seeds = options.seeds();
        List<OpenbNode> nodes =
                TraceErrors.of(cluster.file(), () -> OpenbReader.nodes(cluster.file(), TraceBounds.ordinary()));
        List<OpenbPod> pods =
                TraceErrors.of(trace.file(), () -> OpenbReader.pods(trace.file(), TraceBounds.ordinary()));
        if (nodes.stream().allMatch(node -> node.gpus() == 0) || pods.isEmpty()) {
            throw CliException.refused("INVALID_ARGUMENT: " + cluster.file() + ", " + trace.file()
                    + ": nothing to place (expected: nodes with GPUs, and pods)");
        }
        InflationExperiment direct = new InflationExperiment(nodes, pods, inflate, Random::new, System::nanoTime);
        return new PlacementSimulation(
                named(policies.isEmpty() ? POLICY_DEFAULT : policies, new OpenbPolicies(pods)),
                schedulers,
                options.ledger() ? direct.withLedger() : direct,
                seeds);
    }

    private static Map<String, PolicyFactory> named(List<String> names, OpenbPolicies known) {
        Map<String, PolicyFactory> policies = new LinkedHashMap<>();
        for (String word : names) {
            String name = word.strip();
            policies.put(
                    name,
                    known.named(name)
                            .orElseThrow(() -> CliException.usage(
                                    Names.message("--policy", name, String.join(", ", known.names())))));
        }
        return policies;
    }

    /** Returns the total number of progress steps. */
    long steps() {
        return (long) InflationExperiment.STEPS_PER_RUN * (policies.size() + schedulers.size()) * seeds.size();
    }

    List<PolicyResult> run(ThreadFactory threads, Progress progress) {
        ExecutorService side = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors(), threads);
        try {
            List<PolicyResult> results = new ArrayList<>();
            policies.forEach((name, policy) -> results.add(experiment.run(name, policy, seeds, side, progress)));
            schedulers.forEach(command -> results.add(experiment.runScheduler(command, seeds, side, progress)));
            return results;
        } finally {
            side.shutdownNow();
        }
    }
}
