package io.surestate.cli.simulate;

import io.surestate.api.limits.NodeLimits;
import io.surestate.command.CliException;
import java.util.List;
import picocli.CommandLine.Option;

/** Options for what-if queries on a snapshot of a running cluster. */
final class LiveOptions {
    @Option(
            names = "--live",
            description =
                    "Start from a snapshot of the cluster at --server, without changing the cluster. Needs --job, --without or "
                            + "--workload.")
    private boolean live;

    @Option(
            names = "--job",
            paramLabel = "FILE",
            description = "With --live: predict where this job would run; - = standard input.")
    private String job = "";

    @Option(
            names = "--without",
            split = ",",
            paramLabel = "NODE",
            description =
                    "With --live: simulate the loss of these nodes, and show which jobs lose tasks and where they would restart.")
    private List<String> without = List.of();

    boolean live() {
        return live;
    }

    /** Empty if no job was given. */
    String job() {
        return job;
    }

    /** Returns the node names without duplicates. */
    List<String> without() {
        return without.stream().map(String::strip).distinct().toList();
    }

    /** Rejects invalid option combinations. */
    void check(boolean workload) {
        if (!live && !(job.isEmpty() && without.isEmpty())) {
            throw CliException.usage(
                    (job.isEmpty() ? "--without" : "--job") + ": given without --live (expected: both)");
        }
        if (live && job.isEmpty() && without.isEmpty() && !workload) {
            throw CliException.usage("--live: no query given (expected: --job, --without or --workload)");
        }
        if (!job.isEmpty() && workload) {
            throw CliException.usage("--job: given with --workload (expected: one of them)");
        }
        if (without.size() > NodeLimits.NODES_MAX) {
            throw CliException.usage(
                    "--without: " + without.size() + " nodes (expected: at most " + NodeLimits.NODES_MAX + ")");
        }
    }
}
