package io.surestate.server.subsystem.history;

import com.google.common.base.Suppliers;
import io.surestate.api.Dependency;
import io.surestate.api.ElementName;
import io.surestate.api.v1.Job;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.HistoryRecord;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.Ids;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Knows the finished jobs that live jobs depend on. Those stay in the history, with all elements if they are arrays. It looks at the live
 * jobs only once it is asked about a job. It reads the store, and is not thread-safe.
 */
final class NeededJobs {
    private final StateView view;
    private final String lastId;
    private final Supplier<Set<String>> names = Suppliers.memoize(this::collect);

    /** @param lastId no record with a greater id is asked about */
    NeededJobs(StateView view, String lastId) {
        this.view = view;
        this.lastId = lastId;
    }

    boolean contains(HistoryRecord record) {
        return record.names().stream().anyMatch(name -> names.get().contains(name));
    }

    private Set<String> collect() {
        Set<String> found = new HashSet<>();
        for (JobEntry entry : view.state().jobs()) {
            Job job = entry.job();
            if (job.getSpec().hasDependencies() || job.getStatus().hasWaitingFor()) {
                Stream.of(job.getSpec().getDependencies(), job.getStatus().getWaitingFor())
                        .flatMap(dependencies -> Dependency.listOf(dependencies).stream())
                        .forEach(dependency -> found.add(key(job.getTenant(), dependency.job())));
            }
            job.getSpec()
                    .getGroupsList()
                    .forEach(group ->
                            group.getInputsList().forEach(input -> found.add(key(job.getTenant(), input.getJob()))));
        }
        found.addAll(found.stream().flatMap(key -> lastNamesake(key).stream()).toList());
        return found;
    }

    /** An element is found through its array. */
    private static String key(String tenant, String id) {
        String job = ElementName.parse(id).map(ElementName::array).orElse(id);
        return Ids.madeUpTo(job, Long.MAX_VALUE) ? job : HistoryRecord.name(tenant, job);
    }

    /** A name means the job that finished last. Without that one, it would come to mean the older job that is kept. */
    private Optional<String> lastNamesake(String key) {
        return Optional.of(key)
                .filter(uid -> Ids.madeUpTo(uid, Long.MAX_VALUE)
                        && uid.compareTo(lastId) <= 0
                        && view.state().job(uid).isEmpty())
                .flatMap(view.history()::job)
                .flatMap(job -> view.history().latest(job.getTenant(), job.getName()))
                .map(Job::getUid);
    }
}
