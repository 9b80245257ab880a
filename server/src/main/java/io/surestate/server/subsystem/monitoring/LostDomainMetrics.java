package io.surestate.server.subsystem.monitoring;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.node.LostDomain;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.server.metrics.Metric;
import io.surestate.server.metrics.Samples;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.NodeEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Exports the domains that have failed as one, with their nodes and jobs. Thread-safe. */
final class LostDomainMetrics {
    /** The jobs come from history, so they are read again only if the lost nodes of a domain change. */
    private Map<List<Node>, List<Job>> jobsByNodes = Map.of();

    synchronized void sample(StateView view, Samples samples) {
        Map<List<Node>, List<Job>> known = jobsByNodes;
        jobsByNodes = new HashMap<>();
        for (LostDomain domain : LostDomain.among(
                view.state().nodes().stream().map(NodeEntry::node).toList())) {
            String name = view.state().shortNames().of(domain.path());
            domain.lost().forEach(node -> samples.add(Metric.DOMAIN_LOST_NODE, 1, domain.path(), name, node.getName()));
            if (jobsByNodes.size() < NodeLimits.LOST_DOMAINS_WITH_JOBS_MAX) {
                List<Job> jobs = known.containsKey(domain.lost())
                        ? known.get(domain.lost())
                        : JobsOfLostNodes.of(view, domain.lost());
                jobsByNodes.put(domain.lost(), jobs);
                jobs.forEach(job -> samples.raise(Metric.DOMAIN_LOST_JOB, 1, name, job.getTenant(), job.getName()));
            }
        }
    }
}
