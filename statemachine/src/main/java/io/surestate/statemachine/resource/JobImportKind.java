package io.surestate.statemachine.resource;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.JobImport;
import io.surestate.statemachine.state.ClusterState;
import java.util.Optional;

/** The records of jobs that peer regions have sent. Only {@code ImportJobs} and the end of such a job change them. */
public final class JobImportKind extends ResourceKind<JobImport> {
    JobImportKind() {
        super(
                ConfigResource.KindCase.JOBIMPORT,
                JobImport.class,
                JobImport.parser(),
                JobImport::getId,
                Integer.MAX_VALUE);
    }

    @Override
    public JobImport admit(JobImport record) {
        throw new InvalidResourceException("cannot be applied (expected: a job of a peer region)");
    }

    @Override
    public boolean isDeclarative() {
        return false;
    }

    @Override
    public Optional<JobImport> visible(ClusterState state, JobImport record, String tenant) {
        return Optional.of(record).filter(any -> tenant.isEmpty());
    }
}
