package io.surestate.server.subsystem.job;

import io.surestate.api.Dependency;
import io.surestate.api.DependencyKind;
import io.surestate.api.ElementRange;
import io.surestate.api.Names;
import io.surestate.api.Purges;
import io.surestate.api.v1.Job;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Visibility;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.batch.JobResolver;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.Optional;

/**
 * The job that a change names, in the terms of apply, which knows only the names and uids of one tenant. May read the
 * store.
 *
 * @param refusal why the id cannot be used
 */
record JobTarget(String tenant, String job, Optional<Refused> refusal) {
    /** An id that is not found is passed on, for apply to refuse. */
    static JobTarget of(StateView view, JobScope scope, String id) {
        if (!scope.origin().isEmpty()) {
            // A peer region changes only what it has sent, so apply must not look the id up by itself.
            Job copy = scope.require(view, id);
            return new JobTarget(copy.getTenant(), copy.getUid(), Optional.empty());
        }
        if (ElementRange.parse(id).isPresent()) {
            return new JobTarget(
                    scope.tenant(),
                    id,
                    Optional.of(Problems.invalid(Names.message("job", id, "an array or one element of it"))));
        }
        if (scope.visibility().isMember()) {
            return ofMember(view, scope, id);
        }
        if (scope.isLive(view, id)) {
            return new JobTarget(scope.tenant(), id, Optional.empty());
        }
        return scope.find(view, id)
                .map(job ->
                        new JobTarget(job.getTenant(), job.getName().equals(id) ? id : job.getUid(), Optional.empty()))
                .orElseGet(() -> new JobTarget(scope.tenant(), id, scope.ambiguity(view, id)));
    }

    /** Always a uid: by the time of apply, a name may mean the job of somebody else. */
    private static JobTarget ofMember(StateView view, JobScope scope, String id) {
        try {
            Job job = scope.require(view, id);
            return new JobTarget(job.getTenant(), job.getUid(), Authorizer.memberRefusal(job));
        } catch (Refused notFound) {
            return new JobTarget(scope.tenant(), id, Optional.of(notFound));
        }
    }

    /** Returns whether the live state tells all about the job's dependencies. */
    static boolean dependenciesAreLive(StateView view, Job job) {
        JobScope scope = new JobScope(job.getTenant(), false);
        return Dependency.listOf(job.getSpec().getDependencies()).stream()
                .allMatch(one -> scope.isLive(view, one.job())
                        && !(one.kind() == DependencyKind.AFTER_CORRESPONDING
                                && Purges.mayInclude(view.state().meta().getHistoryMarks(), one.job())));
    }

    /** The job with uids for the dependencies that it gives as numbers, and for a member's own jobs whose names a colleague has reused. */
    static Job withDependencyUids(StateView view, Job job) {
        JobResolver names = new JobResolver(view, job.getTenant());
        JobScope scope = new JobScope(job.getTenant(), false);
        List<Dependency> given = Dependency.listOf(job.getSpec().getDependencies());
        Visibility caller = new Visibility(Callers.currentOrNobody());
        List<Dependency> resolved = given.stream()
                .map(one -> {
                    JobResolver.Meant meant = names.preferringOwn(one.job(), caller);
                    return one.on(
                            meant.job().isPresent()
                                    ? meant.id()
                                    : scope.find(view, meant.id())
                                            .map(Job::getUid)
                                            .orElse(meant.id()));
                })
                .toList();
        return resolved.equals(given)
                ? job
                : job.toBuilder()
                        .setSpec(job.getSpec().toBuilder()
                                .setDependencies(
                                        Dependency.replacing(job.getSpec().getDependencies(), resolved)))
                        .build();
    }
}
