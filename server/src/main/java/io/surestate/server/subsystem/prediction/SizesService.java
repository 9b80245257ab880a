package io.surestate.server.subsystem.prediction;

import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.GetJobSizesRequest;
import io.surestate.api.v1.GetJobSizesResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.SizeReport;
import io.surestate.api.v1.SizesGrpc;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Callers;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.server.subsystem.job.JobLookup;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.StateView;
import java.util.List;

/** The Sizes gRPC service. The leader answers. */
final class SizesService extends SizesGrpc.SizesImplBase {
    private final ApiContext api;
    private final JobSizing sizing;

    SizesService(ApiContext api, JobSizing sizing) {
        this.api = api;
        this.sizing = sizing;
    }

    static Route<?, ?> route() {
        return new Route<>(
                        "GET /v1/jobs/{job}/sizes",
                        SizesGrpc.getGetJobSizesMethod(),
                        "Compare a job's request with its use and a recommendation")
                .bind("job", "tenant");
    }

    @Override
    public void getJobSizes(GetJobSizesRequest request, StreamObserver<GetJobSizesResponse> caller) {
        Replies.read(caller, () -> {
            JobScope scope = JobScope.toRead(
                    request.getTenant().isEmpty() ? request.getDraft().getTenant() : request.getTenant());
            if (request.hasDraft() && !request.getJob().isEmpty()) {
                throw Problems.invalid("job: given with draft (expected: one of them)");
            }
            if (!api.leader().leading()) {
                return api.leader().unary(SizesGrpc.getGetJobSizesMethod(), request);
            }
            return api.reads()
                    .linearizable()
                    .thenApply(Callers.bound(view -> GetJobSizesResponse.newBuilder()
                            .addAllSizes(
                                    request.hasDraft()
                                            ? ofDraft(view, scope, request.getDraft())
                                            : ofJob(view, scope, request.getJob()))
                            .build()));
        });
    }

    private List<SizeReport> ofJob(StateView view, JobScope scope, String id) {
        JobLookup.Found found = JobLookup.find(view, scope, id);
        return sizing.report(view.state(), found.job(), found.tasks());
    }

    private List<SizeReport> ofDraft(StateView view, JobScope scope, Job draft) {
        Job valid = JobAdmission.admit(draft, scope.tenant(), Callers.current().getPrincipal());
        return sizing.report(view.state(), sizing.admit(view.state(), valid), List.of());
    }
}
