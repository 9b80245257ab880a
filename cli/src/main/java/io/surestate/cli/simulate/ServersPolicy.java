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
        if (described.isPresent()) {
            PeriodicSimulation.checkSize(workload, OPTION, Integer.MAX_VALUE);
            return new ServersPolicy(
                    "the described nodes",
                    log -> SchedulerReplay.onNodes(
                            log, described.get().cluster(), described.get().form()));
        }
        int total = workload.processors();
        int each = Math.min(total, gpus ? PlainNodes.GPUS_PER_NODE : nodeProcessors);
        PeriodicSimulation.checkSize(workload, OPTION, each * NodeLimits.NODES_MAX);
        return gpus
                ? new ServersPolicy(
                        "nodes of " + Words.counted(each, "GPU"), log -> SchedulerReplay.onGpus(log, total, each))
                : new ServersPolicy(
                        "nodes of " + Words.counted(each, "processor"),
                        log -> SchedulerReplay.onCores(log, total, each));
    }

    String note() {
        return NAME + ": the servers' scheduler and ledger on " + nodes + "; --backfill and --events do not apply";
    }
}
