package io.surestate.server.subsystem.job;

import io.surestate.api.Dependency;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;
import java.util.List;
import java.util.stream.Stream;

/** Lets a job that names no tenant follow its dependencies into another tenant of its owner. */
final class SuccessorTenant {
    private SuccessorTenant() {}

    /** Returns whether the caller has a choice of tenants, and has left it to the dependencies. */
    static boolean isOpen(SubmitJobRequest request) {
        Identity caller = Callers.current();
        return caller.getTenantsCount() > 1
                && request.getHeader().getTenant().isEmpty()
                && request.getJob().getTenant().isEmpty()
                && request.getJob().getSpec().hasDependencies();
    }

    /** Names the first of the caller's tenants that has all the dependencies, unless that is the default. It may read the store. */
    static SubmitJobRequest chosen(StateView view, SubmitJobRequest request) {
        List<Dependency> all = Dependency.listOf(request.getJob().getSpec().getDependencies());
        String usual = Authorizer.tenant("");
        return Stream.concat(Stream.of(usual), Callers.current().getTenantsList().stream())
                .filter(tenant -> all.stream()
                        .allMatch(one -> new JobScope(tenant, false)
                                .find(view, one.job())
                                .isPresent()))
                .findFirst()
                .filter(tenant -> !tenant.equals(usual))
                .map(tenant -> request.toBuilder()
                        .setJob(request.getJob().toBuilder().setTenant(tenant))
                        .build())
                .orElse(request);
    }
}
