package io.surestate.cli.simulate;

import io.surestate.api.Ranges;
import io.surestate.api.Words;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.command.CliException;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.Workload;
import io.surestate.sim.external.PlainNodes;
import io.surestate.sim.nodes.SchedulerReplay;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Sets up the queue policy {@code surestate}, which runs the servers' scheduler and so needs nodes.
 *
 * @param nodes describes the nodes for the notes
 * @param replay makes the replay of one log
 */
record ServersPolicy(String nodes, Function<JobLog, SchedulerReplay> replay) {
    static final String NAME = "surestate";
    static final String OPTION = "--policy " + NAME;

    static boolean isAmong(List<String> policies) {
        return policies.stream().map(String::strip).anyMatch(NAME::equals);
    }

    /** Chooses the nodes, and refuses a workload that no cluster could hold. */
    static ServersPolicy of(Workload workload, boolean gpus, int nodeProcessors, Optional<GangSetup> described) {
        Ranges.problem(
                        OPTION + " (processors of a job)",
                        workload.log().processorsMax(),
                        1,
                        JobLimits.TASKS_PER_GROUP_MAX)
                .ifPresent(problem -> {
                    throw CliException.usage(problem);
                });
        checkLength(workload);
        if (described.isPresent()) {
            return new ServersPolicy(
                    "the described nodes",
                    log -> SchedulerReplay.onNodes(
                            log, described.get().cluster(), described.get().form()));
        }
        int total = workload.processors();
        int each = Math.min(total, gpus ? PlainNodes.GPUS_PER_NODE : nodeProcessors);
        if (total > each * NodeLimits.NODES_MAX) {
            throw tooLarge(
                    each * NodeLimits.NODES_MAX + (gpus ? " GPUs" : " processors, or larger nodes with --node-procs"));
        }
        return gpus
                ? new ServersPolicy(
                        "nodes of " + Words.counted(each, "GPU"), log -> SchedulerReplay.onGpus(log, total, each))
                : new ServersPolicy(
                        "nodes of " + Words.counted(each, "processor"),
                        log -> SchedulerReplay.onCores(log, total, each));
    }

    /** Waiting jobs get a pass every hour, so a long replay is slow however few jobs it has. */
    private static void checkLength(Workload workload) {
        JobLog log = workload.log();
        checkYears(log.submit(log.size() - 1) - log.submit(0), "between the first and the last submission");
        checkYears(
                IntStream.range(0, log.size()).mapToLong(log::requested).max().orElse(0),
                "as the requested time of a job");
        double work = IntStream.range(0, log.size())
                .mapToDouble(job -> (double) log.run(job) * log.processors(job))
                .sum();
        checkYears((long) (work / workload.processors()), "of work for the whole machine");
    }

    private static void checkYears(long seconds, String what) {
        if (seconds > PeriodicSimulation.LOG_SECONDS_MAX) {
            throw tooLarge("20 years " + what);
        }
    }

    private static CliException tooLarge(String limit) {
        return CliException.usage("--workload: too large for " + OPTION + " (expected: at most " + limit + ")");
    }

    String note() {
        return NAME + ": the servers' scheduler and ledger on " + nodes + "; --backfill and --events do not apply";
    }
}
