package io.surestate.server.subsystem.job;

import io.surestate.api.Dependency;
import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobParent;
import io.surestate.api.v1.JobSpec;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.OwnerCredentials;
import io.surestate.server.api.Problems;
import io.surestate.server.error.Refused;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.statemachine.StateView;

/** Admits the jobs that may have children, and those that a job's token submits. May read the store. Throws {@link Refused}. */
final class ChildAdmission {
    private ChildAdmission() {}

    /** Gives a child its parent, and a parent the current caller's credential. Apply checks that the parent goes on and has room. */
    static Job admit(StateView view, Job job) {
        Identity caller = Callers.current();
        JobSpec spec = job.getSpec();
        if (!Authorizer.isJob(caller) && spec.getMaxChildren() == 0) {
            return job;
        }
        if (spec.getRegionsCount() > 0) {
            throw Problems.invalid("regions: set (expected: none with maxChildren or in a child)");
        }
        if (Authorizer.isJob(caller)) {
            JobScope family = JobScope.of(job.getTenant());
            Dependency.listOf(spec.getDependencies()).forEach(one -> family.require(view, one.job()));
            return childOf(family.require(view, caller.getCredentialId()), job);
        }
        // Without a job token, nothing would tell a child from any other job.
        Authorizer.requireAuthentication("maxChildren");
        return job.toBuilder()
                .setCredential(OwnerCredentials.of(view.state(), caller, job.getTenant()))
                .build();
    }

    private static Job childOf(Job parent, Job job) {
        JobSpec spec = job.getSpec();
        if (spec.getMaxChildren() > 0) {
            throw Problems.invalid("maxChildren: " + spec.getMaxChildren() + " (expected: 0 in a child)");
        }
        // The parent's node may be one that must never see the secrets of a trusted job.
        if (spec.getTrusted() && !parent.getSpec().getTrusted()) {
            throw denied("trusted: true (expected: only in the child of a trusted job)");
        }
        if (!spec.getImexChannel().isEmpty()
                && !spec.getImexChannel().equals(parent.getSpec().getImexChannel())) {
            throw denied(Names.message("imexChannel", spec.getImexChannel(), "none in a child, or that of its parent"));
        }
        Job.Builder child = job.toBuilder()
                .setParent(JobParent.newBuilder().setUid(parent.getUid()).setName(parent.getName()));
        return (parent.hasLogin() ? child.setLogin(parent.getLogin()) : child).build();
    }

    private static Refused denied(String message) {
        return Refused.of(ErrorCode.ERROR_CODE_PERMISSION_DENIED, message);
    }
}
