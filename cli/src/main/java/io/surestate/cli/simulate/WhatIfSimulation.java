package io.surestate.cli.simulate;

import io.surestate.command.CliException;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.whatif.JobOutcome;
import io.surestate.sim.whatif.WhatIf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs what-if queries on a snapshot of a running cluster. Not thread-safe. */
final class WhatIfSimulation {
    private final VirtualCluster cluster;
    private final WhatIf whatIf;
    private final long revision;
    private final List<JobOutcome> outcomes = new ArrayList<>();

    /** @param cluster modified by each query */
    WhatIfSimulation(VirtualCluster cluster) {
        this.cluster = cluster;
        this.whatIf = new WhatIf(cluster);
        this.revision = cluster.revision();
    }

    /** Returns the snapshot's original revision. */
    long revision() {
        return revision;
    }

    /** As if these nodes were gone. */
    void without(List<String> nodes) {
        for (String node : nodes) {
            Optional<String> problem = whatIf.problem(node);
            if (problem.isPresent()) {
                throw CliException.usage("--without: " + problem.get());
            }
        }
        outcomes.addAll(whatIf.without(nodes));
    }

    /** As if this job were submitted. */
    void submitted(LiveCluster.Checked job) {
        outcomes.add(job.refusal()
                .map(why -> JobOutcome.refused(job.job(), why))
                .orElseGet(() -> whatIf.submitted(job.job())));
    }

    /** Returns the predicted outcomes of the affected jobs. */
    List<JobOutcome> outcomes() {
        return List.copyOf(outcomes);
    }

    /** Returns the state after the queries. */
    VirtualCluster cluster() {
        return cluster;
    }
}
