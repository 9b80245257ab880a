package io.surestate.cli.simulate;

import io.surestate.cli.CliException;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.whatif.JobForecast;
import io.surestate.sim.whatif.WhatIf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs what-if queries on a snapshot of a running cluster. Not thread-safe. */
final class WhatIfSimulation {
    private final VirtualCluster cluster;
    private final WhatIf whatIf;
    private final long revision;
    private final List<JobForecast> forecasts = new ArrayList<>();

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
        forecasts.addAll(whatIf.without(nodes));
    }

    /** As if this job were submitted. */
    void submitted(LiveCluster.Checked job) {
        forecasts.add(job.refusal()
                .map(why -> JobForecast.refused(job.job(), why))
                .orElseGet(() -> whatIf.submitted(job.job())));
    }

    /** Returns the predicted outcomes of the affected jobs. */
    List<JobForecast> forecasts() {
        return List.copyOf(forecasts);
    }

    /** Returns the state after the queries. */
    VirtualCluster cluster() {
        return cluster;
    }
}
