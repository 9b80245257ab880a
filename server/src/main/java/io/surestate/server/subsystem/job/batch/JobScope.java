package io.surestate.server.subsystem.job.batch;

import io.surestate.api.ElementName;
import io.surestate.api.ElementRange;
import io.surestate.api.JobGates;
import io.surestate.api.JobNumbers;
import io.surestate.api.Names;
import io.surestate.api.Purges;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Visibility;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.value.Ids;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where a request looks for the job that it names, and what an id means there. In this order it is a uid, a name in the
 * tenant, a {@link JobNumbers number}, or a name in one other tenant. May read the store.
 *
 * @param anyTenant whether the caller may act on every tenant that it sees, and has named none
 * @param origin not empty = the caller is this peer region, and finds only the jobs that it has sent, by uid
 * @param visibility hides further jobs from a member
 */
public record JobScope(String tenant, boolean anyTenant, String origin, Visibility visibility) {
    /** With more tenants, a name needs its tenant. */
    private static final int TENANTS_SEARCHED_MAX = 1_000;

    private static final int TENANTS_LISTED_MAX = 10;

    public JobScope(String tenant, boolean anyTenant) {
        this(tenant, anyTenant, "", Visibility.ALL);
    }

    /** The current caller's scope for a change or a stream. */
    public static JobScope of(String requestedTenant) {
        return ofCaller(requestedTenant, Authorizer::tenant);
    }

    /** The current caller's scope for a read. */
    public static JobScope toRead(String requestedTenant) {
        return ofCaller(requestedTenant, Authorizer::tenantToRead);
    }

    /** The owner of a job decides what a Unix login may do with it, so a tenant only says where to look for a name first. */
    private static JobScope ofCaller(String requested, UnaryOperator<String> tenants) {
        Visibility visibility = Visibility.current();
        if (visibility.isLoginMember()) {
            boolean isOwn = visibility.tenants().contains(requested);
            return new JobScope(Authorizer.tenantOfRequest(requested), !isOwn, "", visibility);
        }
        return new JobScope(
                tenants.apply(requested),
                Authorizer.spansTenants(requested) || (visibility.isPortal() && requested.isEmpty()),
                Authorizer.region(),
                visibility);
    }

    /** For a filter by uid: the uid of the job that has this number, if any; other text unchanged. */
    public static String uid(StateView view, String uidOrNumber) {
        return JobNumbers.isNumber(uidOrNumber)
                ? numbered(view, uidOrNumber).findFirst().map(Job::getUid).orElse(JobNumbers.toUid(uidOrNumber))
                : uidOrNumber;
    }

    /** The job; an {@link ElementRange} stands for its array. Throws {@link Refused} if there is none. */
    public Job require(StateView view, String id) {
        return find(view, ElementRange.parse(id).map(ElementRange::array).orElse(id))
                .orElseThrow(() -> ambiguity(view, id)
                        .or(() -> Authorizer.isJob(visibility.caller())
                                ? Optional.of(Authorizer.beyondToken(id))
                                : Optional.empty())
                        .orElseGet(() -> Refused.of(
                                ErrorCode.ERROR_CODE_NOT_FOUND,
                                Names.message("job", id, "name, uid or number of a job of tenant " + tenant)
                                        + Purges.hint(view.state().meta().getHistoryMarks(), id))));
    }

    /** The job, unless there is none or the id is {@link #ambiguity ambiguous}. */
    public Optional<Job> find(StateView view, String padded) {
        if (!origin.isEmpty()) {
            return JobResolver.byUid(view, padded).filter(job -> JobGates.isSentBy(job, origin));
        }
        JobResolver own = new JobResolver(view, tenant);
        String id = JobNumbers.unpadded(padded);
        String head = head(id);
        String index = id.substring(head.length());
        return JobResolver.byUid(view, head)
                .filter(this::isVisible)
                .or(() -> own.preferringOwn(head, visibility).job().filter(this::isVisible))
                .or(() -> numbered(view, head).filter(this::isVisible).findFirst())
                .or(() -> Optional.of(namesakes(view, head))
                        .filter(jobs -> jobs.size() == 1)
                        .map(jobs -> jobs.get(0)))
                .flatMap(job -> index.isEmpty()
                        ? Optional.of(job)
                        : new JobResolver(view, job.getTenant()).find(job.getUid() + index))
                // An element may outlast its array in history.
                .or(() -> index.isEmpty()
                        ? Optional.empty()
                        : own.preferringOwn(id, visibility).job().filter(this::isVisible));
    }

    /** Whether the id is the name or uid of a live job of the tenant, which apply finds by itself. */
    public boolean isLive(StateView view, String id) {
        if (!origin.isEmpty()) {
            return false;
        }
        return view.state()
                        .job(id)
                        .filter(entry -> entry.job().getTenant().equals(tenant))
                        .isPresent()
                || (!Ids.madeUpTo(id, Long.MAX_VALUE)
                        && view.state().liveJob(tenant, id).isPresent());
    }

    /** For an id that was not found: the refusal if several other tenants use it as a name. */
    public Optional<Refused> ambiguity(StateView view, String id) {
        List<Job> jobs = namesakes(view, head(id));
        return jobs.size() < 2
                ? Optional.empty()
                : Optional.of(notFound(
                        id,
                        "a uid, or one of the tenants that use this name: "
                                + jobs.stream()
                                        .limit(TENANTS_LISTED_MAX)
                                        .map(Job::getTenant)
                                        .collect(Collectors.joining(", "))));
    }

    private static String head(String id) {
        return ElementName.parse(JobNumbers.unpadded(id))
                .map(ElementName::array)
                .orElse(id);
    }

    private boolean isVisible(Job job) {
        return (anyTenant || job.getTenant().equals(tenant)) && visibility.shows(job);
    }

    /** Slurm's commands send a number as {@link JobNumbers#toUid}, so that form counts as a number too. */
    private static Stream<Job> numbered(StateView view, String id) {
        boolean standsForNumber = Ids.madeUpTo(id, Long.MAX_VALUE)
                && JobNumbers.toUid(JobNumbers.of(id)).equals(id);
        String number = standsForNumber ? JobNumbers.of(id) : id;
        return JobNumbers.isNumber(number)
                ? JobNumbers.uids(number, view.revision()).flatMap(uid -> JobResolver.byUid(view, uid).stream())
                : Stream.empty();
    }

    /** One job of each tenant that uses the name. */
    private List<Job> namesakes(StateView view, String name) {
        if (!anyTenant || !origin.isEmpty()) {
            return List.of();
        }
        Set<String> tenants = new TreeSet<>(view.state().tenantsWithJobs(TENANTS_SEARCHED_MAX + 1));
        tenants.addAll(view.history().tenants(TENANTS_SEARCHED_MAX + 1));
        return tenants.size() > TENANTS_SEARCHED_MAX
                ? List.of()
                : tenants.stream()
                        .flatMap(other -> new JobResolver(view, other).find(name).stream())
                        .filter(job -> visibility.shows(job) && visibility.hasAccessTo(job.getPrincipal()))
                        .toList();
    }

    private static Refused notFound(String id, String expected) {
        return Refused.of(ErrorCode.ERROR_CODE_NOT_FOUND, Names.message("job", id, expected));
    }
}
