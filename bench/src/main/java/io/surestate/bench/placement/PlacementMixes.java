package io.surestate.bench.placement;

import io.surestate.api.Names;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.TraceArgument;
import io.surestate.sim.Progress;
import io.surestate.sim.openb.InflationExperiment;
import io.surestate.sim.openb.OpenbNode;
import io.surestate.sim.openb.OpenbPod;
import io.surestate.sim.openb.OpenbPolicies;
import io.surestate.sim.openb.OpenbReader;
import io.surestate.sim.openb.PodMix;
import io.surestate.sim.openb.PolicyResult;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs the {@link InflationExperiment} with FGD and the default policy on each standard {@link PodMix} of a pod list. */
@Command(
        name = "PlacementMixes",
        description = "Compare the GPU allocation of fgd and surestate on mixes derived from an openb pod list.")
public final class PlacementMixes implements Callable<Integer> {
    /** As in the published experiment. */
    private static final long FIRST_SEED = 42;

    private static final int SEEDS_MAX = 1_000;
    private static final int FULL_PERCENT = 100;
    private static final int INFLATED_PERCENT = 130;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "NODES_CSV", description = "An openb node list.")
    private Path nodeList = Path.of("");

    @Parameters(index = "1", paramLabel = "PODS_CSV", description = "An openb pod list.")
    private Path podList = Path.of("");

    @Parameters(
            index = "2",
            paramLabel = "SEEDS",
            converter = IntegerArgument.Positive.class,
            defaultValue = "10",
            description = "Runs per mix and policy, with seeds from 42 on (default: ${DEFAULT-VALUE}).")
    private int seeds;

    @Option(
            names = "--whole-gpus",
            description = "Compare shares of GPUs with a whole GPU for each pod that asks for a share.")
    private boolean wholeGpus;

    @Override
    public Integer call() {
        if (seeds > SEEDS_MAX) {
            throw misused("SEEDS", Integer.toString(seeds), "at most " + SEEDS_MAX);
        }
        List<OpenbNode> nodes = TraceArgument.read(spec, "NODES_CSV", nodeList, OpenbReader::nodes);
        List<OpenbPod> pods = TraceArgument.read(spec, "PODS_CSV", podList, OpenbReader::pods);
        if (nodes.stream().allMatch(node -> node.gpus() == 0)) {
            throw misused("NODES_CSV", nodeList.toString(), "nodes with GPUs");
        }
        if (pods.stream().allMatch(pod -> pod.gpus() == 0)) {
            throw misused("PODS_CSV", podList.toString(), "pods with GPUs");
        }
        if (wholeGpus) {
            compareWithWholeGpus(nodes, pods);
            return CommandLine.ExitCode.OK;
        }
        print("mix", "fgd@100", "surestate@100", "fgd@130", "surestate@130", "fgd pods", "surestate pods");
        for (PodMix mix : PodMix.STANDARD) {
            List<OpenbPod> mixed = mix.of(pods);
            PolicyResult fgd = run("fgd", nodes, mixed);
            PolicyResult ours = run("surestate", nodes, mixed);
            print(
                    mix.name(),
                    allocated(fgd, FULL_PERCENT),
                    allocated(ours, FULL_PERCENT),
                    allocated(fgd, INFLATED_PERCENT),
                    allocated(ours, INFLATED_PERCENT),
                    placed(fgd),
                    placed(ours));
        }
        return CommandLine.ExitCode.OK;
    }

    private PolicyResult run(String policy, List<OpenbNode> nodes, List<OpenbPod> pods) {
        return experiment(nodes, pods)
                .run(
                        policy,
                        new OpenbPolicies(pods).named(policy).orElseThrow(),
                        seedList(),
                        Runnable::run,
                        Progress.unseen());
    }

    private static InflationExperiment experiment(List<OpenbNode> nodes, List<OpenbPod> pods) {
        return new InflationExperiment(nodes, pods, INFLATED_PERCENT / 100.0, Random::new, System::nanoTime);
    }

    private List<Long> seedList() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + seeds).boxed().toList();
    }

    private void compareWithWholeGpus(List<OpenbNode> nodes, List<OpenbPod> pods) {
        PolicyResult whole = experiment(nodes, pods)
                .runWithWholeGpus(new OpenbPolicies(pods).named("surestate").orElseThrow(), seedList());
        spec.commandLine()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "the placed pods ask for %s %% of the GPUs with shares, and for %s %% with whole GPUs%n",
                        allocated(run("surestate", nodes, pods), INFLATED_PERCENT),
                        allocated(whole, INFLATED_PERCENT));
    }

    /** A dash where a run has no pod at that percent, as on a small cluster. */
    private static String allocated(PolicyResult result, int percent) {
        List<Double> curve = result.curve();
        boolean known = percent < curve.size() && !curve.get(percent).isNaN();
        return known ? String.format(Locale.ROOT, "%.2f", curve.get(percent)) : "-";
    }

    /** The percentage of all pods, with or without GPUs, that were placed. */
    private static String placed(PolicyResult result) {
        double part = result.runs().stream()
                .mapToDouble(run -> (double) run.placed() / Math.max(1, run.arrived()))
                .average()
                .orElseThrow();
        return String.format(Locale.ROOT, "%.1f", 100 * part);
    }

    private void print(Object... cells) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf(Locale.ROOT, "%-20s %9s %15s %9s %15s %10s %16s%n", cells);
        out.flush();
    }

    private ParameterException misused(String label, String value, String expected) {
        return new ParameterException(spec.commandLine(), Names.message(label, value, expected));
    }
}
