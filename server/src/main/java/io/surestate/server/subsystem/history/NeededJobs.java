package io.surestate.server.subsystem.history;

import io.surestate.api.Dependency;
import io.surestate.api.ElementName;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.history.HistoryRecord;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Ids;
import io.surestate.statemachine.state.JobEntry;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/** Knows the finished jobs that live jobs depend on. Those stay in the history, with all elements if they are arrays. Immutable. */
final class NeededJobs {
    private final Set<String> names = new HashSet<>();

    NeededJobs(ClusterState state) {
        for (JobEntry entry : state.jobs()) {
            Job job = entry.job();
            if (job.getSpec().hasDependencies() || job.getStatus().hasWaitingFor()) {
                Stream.of(job.getSpec().getDependencies(), job.getStatus().getWaitingFor())
                        .flatMap(dependencies -> Dependency.listOf(dependencies).stream())
                        .forEach(dependency -> add(job.getTenant(), dependency.job()));
            }
            job.getSpec()
                    .getGroupsList()
                    .forEach(group -> group.getInputsList().forEach(input -> add(job.getTenant(), input.getJob())));
        }
    }

    /** An element is found through its array. */
    private void add(String tenant, String id) {
        String job = ElementName.parse(id).map(ElementName::array).orElse(id);
        names.add(Ids.madeUpTo(job, Long.MAX_VALUE) ? job : HistoryRecord.name(tenant, job));
    }

    boolean contains(HistoryRecord record) {
        return record.names().stream().anyMatch(names::contains);
    }
}
