package io.surestate.cli.simulate;

import io.surestate.api.Ranges;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.PoolLimits;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.Printer;
import io.surestate.sim.demand.LogBacktest;
import io.surestate.sim.external.PlainNodes;
import io.surestate.sim.trace.TraceBounds;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options that measure demand forecasts, pre-allocation and node pools instead of comparing policies. */
final class DemandOptions {
    @Option(
            names = "--forecast",
            description = "swf: test the demand forecast on what the log's jobs held, beside two fixed rules.")
    private boolean forecast;

    @Option(
            names = "--periodic",
            paramLabel = "PROCS,RUN,PERIOD",
            description =
                    "swf: add a tenant with a recurring job, such as 16,1h,1d, and compare its start delays with and without pre-allocation.")
    private String periodic = "";

    @Option(
            names = "--pool",
            paramLabel = "BOOT,IDLE[,WARM]",
            description =
                    "swf, philly, gavel: switch nodes with this boot time, idle time and warm reserve, such as 5m,10m, and compare waste and waits with a machine that is always on; may be repeated.")
    private List<String> pools = List.of();

    @Option(
            names = "--node-procs",
            paramLabel = "N",
            description =
                    "With --pool, or swf with --policy surestate: processors or GPUs of each node. Default: 1 processor, or 8 GPUs.")
    private Optional<Integer> nodeProcessors = Optional.empty();

    /** Refuses {@code --node-procs} unless the replay puts the processors of a batch log into nodes. */
    void checkNodeProcessors(String workload, List<String> policies) {
        boolean servers = ServersPolicy.isAmong(policies) && workload.startsWith(TraceFile.SWF + ":");
        if (nodeProcessors.isPresent() && pools.isEmpty() && !servers) {
            throw CliException.usage("--node-procs: given without --pool (expected: with --pool, or with "
                    + ServersPolicy.OPTION + " on a workload of form swf)");
        }
        Ranges.problem("--node-procs", nodeProcessors(), 1, NodeLimits.CORES_PER_NODE_MAX)
                .ifPresent(problem -> {
                    throw CliException.usage(problem);
                });
    }

    int nodeProcessors() {
        return nodeProcessors.orElse(1);
    }

    boolean given() {
        return forecast || !periodic.isEmpty() || !pools.isEmpty();
    }

    /** @param others the other options that were given, of which few apply */
    void run(CliContext context, OutputFormat format, String workload, QueueOptions queue, OptionValidator others) {
        Printer printer = new Printer(context.out(), format);
        if (!forecast && periodic.isEmpty()) {
            others.except("--procs", "--gpu-type", "--throughputs").checkNoneWith("--pool");
            TraceFile jobs = TraceFile.of("--workload", workload, TraceFile.QUEUE_FORMATS);
            others.check(jobs.form());
            boolean gpus = !jobs.form().equals(TraceFile.SWF);
            int perNode = nodeProcessors.orElse(gpus ? PlainNodes.GPUS_PER_NODE : 1);
            Ranges.problem("--procs", queue.procs().orElse(1), 1, PoolLimits.NODES_PER_POOL_MAX)
                    .or(() -> Ranges.problem("--node-procs", gpus ? perNode : 1, 1, NodeLimits.DEVICES_PER_NODE_MAX))
                    .ifPresent(problem -> {
                        throw CliException.usage(problem);
                    });
            PoolSimulation.run(context, printer, QueueTraces.read(jobs, queue, Optional.empty()), pools, perNode, gpus);
            return;
        }

        others.note("--periodic", forecast && !periodic.isEmpty(), List.of())
                .note("--pool", !pools.isEmpty(), List.of())
                .checkNoneWith(forecast ? "--forecast" : "--periodic");
        TraceFile trace = TraceFile.of("--workload", workload, List.of(TraceFile.SWF));
        if (forecast) {
            BacktestTable.print(
                    printer,
                    TraceErrors.of(trace.file(), () -> LogBacktest.read(trace.file(), TraceBounds.ordinary())));
        } else {
            PeriodicSimulation.run(context, printer, trace, periodic);
        }
    }
}
