package io.surestate.bench.service;

import io.surestate.api.limits.ServiceLimits;
import io.surestate.bench.harness.IntegerArgument.Positive;
import picocli.CommandLine.Option;

/** What a replay assumes of the replicas, the service and the cluster. Filled by picocli. */
final class Assumptions {

    static final int GPUS_PER_NODE = 8;

    @Option(names = "--factor", converter = Positive.class, description = "Copies of each request. Default: 10.")
    int factor = 10;

    @Option(
            names = "--prompt-rate",
            converter = Positive.class,
            description = "Prompt tokens per second of one request. Default: 5000.")
    int promptRate = 5_000;

    @Option(
            names = "--output-rate",
            converter = Positive.class,
            description = "Generated tokens per second of one request. Default: 40.")
    int outputRate = 40;

    @Option(
            names = "--slots",
            converter = Positive.class,
            description = "Requests that a replica serves at once. Default: 32.")
    int slots = 32;

    @Option(names = "--target", converter = Positive.class, description = "The service's scaling.target. Default: 24.")
    int target = 24;

    @Option(
            names = "--down-delay",
            converter = Positive.class,
            description = "The service's scaling.downDelay in seconds. Default: 300.")
    int downDelaySeconds = 300;

    @Option(
            names = "--load-time",
            converter = Positive.class,
            description = "Seconds until a placed replica is ready. Default: 120.")
    int loadSeconds = 120;

    @Option(
            names = "--gpus",
            converter = Positive.class,
            description = "GPUs of a replica and of a training task, up to 8. Default: 4.")
    int gpus = 4;

    @Option(names = "--nodes", converter = Positive.class, description = "Nodes of 8 GPUs. Default: 32.")
    int nodes = 32;

    @Option(
            names = "--resize-time",
            converter = Positive.class,
            description = "Seconds for which training is paused after each resize. Default: 60.")
    int resizeSeconds = 60;

    /** Replicas and training tasks that the cluster holds. */
    int places() {
        return nodes * (GPUS_PER_NODE / gpus);
    }

    /** Training keeps one task. */
    int replicasMax() {
        return Math.min(ServiceLimits.REPLICAS_MAX, places() - 1);
    }
}
