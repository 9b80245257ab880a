package io.surestate.server.subsystem.job.batch;

import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.v1.ArrayStatus;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.server.api.Visibility;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.job.JobArrays;
import io.surestate.statemachine.search.JobSearch;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.value.Ids;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds a tenant's live or finished job by name, uid or {@link ElementName}. May read the store. */
public record JobResolver(StateView view, String tenant) {
    private static final int OWN_JOBS_SEARCHED_MAX = 2_000;
    private static final long SEARCHED_BYTES_MAX = 16 << 20;

    /** A uid goes before a name. A name means the live job, or else the one that finished last. */
    public Optional<Job> find(String job) {
        return ownByUid(job)
                .or(() -> view.state().liveJob(tenant, job).map(JobEntry::job))
                .or(() -> resolve(job, this::find));
    }

    /** Holds what an id means to a caller: the job, and an id by which anybody would find that. */
    public record Meant(String id, Optional<Job> job) {}

    /** Works like {@link #find}, but a name means a member's own job, also if a colleague has used that name since. */
    public Meant preferringOwn(String id, Visibility visibility) {
        String name = ElementName.parse(id).map(ElementName::array).orElse(id);
        Optional<Job> found = find(name);
        Optional<Job> own = found.filter(job -> visibility.isMember()
                        && !visibility.isWholePortal()
                        && job.getName().equals(name)
                        && !visibility.owns(job.getPrincipal()))
                .flatMap(_ -> newestFinished(name, visibility.caller().getPrincipal()));
        String meant =
                own.map(job -> job.getUid() + id.substring(name.length())).orElse(id);
        return new Meant(meant, name.equals(id) ? own.or(() -> found) : find(meant));
    }

    private Optional<Job> newestFinished(String name, String owner) {
        JobFilter filter = JobFilter.newBuilder()
                .setTenant(tenant)
                .addOwners(owner)
                .setNamePrefix(name)
                .build();
        JobSearch search = new JobSearch(view, filter, List.of(), JobSearch.Scope.FINISHED, Order.NEWEST_FIRST, "");
        while (!search.hasEnded() && !search.hasRead(OWN_JOBS_SEARCHED_MAX, SEARCHED_BYTES_MAX)) {
            Optional<Job> found = search.step().filter(job -> job.getName().equals(name));
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    /** For a stored dependency, in which live jobs appear by uid: a name never means a job that was submitted later. */
    public Optional<Job> findPinned(String job) {
        return resolve(job, this::findPinned);
    }

    private Optional<Job> resolve(String job, Function<String, Optional<Job>> findArray) {
        Optional<ElementName> element = ElementName.parse(job);
        Optional<Job> array = element.flatMap(name -> findArray.apply(name.array()));
        if (array.isPresent()) {
            return element(array.get(), element.orElseThrow().index());
        }
        return ownByUid(job).or(() -> view.history().latest(tenant, job));
    }

    private Optional<Job> ownByUid(String uid) {
        return byUid(view, uid).filter(job -> job.getTenant().equals(tenant));
    }

    /** Of any tenant. */
    static Optional<Job> byUid(StateView view, String uid) {
        return Ids.madeUpTo(uid, Long.MAX_VALUE)
                ? view.state()
                        .job(uid)
                        .map(JobEntry::job)
                        .or(() -> view.history().job(uid))
                : Optional.empty();
    }

    private Optional<Job> element(Job array, int index) {
        return view.state()
                .liveJob(tenant, new ElementName(array.getName(), index).toString())
                .map(JobEntry::job)
                .filter(job -> job.getElement().getArrayUid().equals(array.getUid()))
                .or(() -> view.history().element(array, index))
                .or(() -> placeholder(array, index));
    }

    /** Empty also for an element that was deleted from history. */
    private Optional<Job> placeholder(Job array, int index) {
        if (JobArrays.queued(array).contains(index)) {
            return Optional.of(JobArrays.placeholder(array, index, JobArrays.QUEUED));
        }
        return mayBeCancelled(array.getStatus().getArray(), index)
                        && IndexSet.parse(array.getSpec().getArray().getIndices())
                                .contains(index)
                ? Optional.of(JobArrays.cancelledPlaceholder(
                        view.state().meta(), array, index, "cancelled while queued, or deleted from history"))
                : Optional.empty();
    }

    /** An array outlasts the records of its elements, and lists only the first ones that did not succeed. */
    private static boolean mayBeCancelled(ArrayStatus counts, int index) {
        IndexSet unsuccessful = IndexSet.parse(counts.getUnsuccessful());
        return counts.getCancelled() > 0
                && (unsuccessful.contains(index) || unsuccessful.size() < counts.getCancelled() + counts.getFailed());
    }
}
