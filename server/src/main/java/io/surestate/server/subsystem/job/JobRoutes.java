package io.surestate.server.subsystem.job;

import com.google.protobuf.InvalidProtocolBufferException;
import io.surestate.api.v1.CancelJobResponse;
import io.surestate.api.v1.EventsPage;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobResource;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.JobsPage;
import io.surestate.api.v1.ParseJobResponse;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.ResizeJobResponse;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.server.transport.rest.Representations;
import io.surestate.server.transport.rest.Route;
import java.util.List;

/** The HTTP routes of jobs. */
public final class JobRoutes {
    private JobRoutes() {}

    private static Job parsed(ParseJobResponse reply) {
        try {
            return Job.parseFrom(reply.getJob());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    public static List<Route<?, ?>> all() {
        return List.of(
                new Route<>("POST /v1/jobs", JobsGrpc.getSubmitJobMethod(), "Submit a job")
                        .bind("allow_future")
                        .takes(Route.Body.JOB)
                        .returns(JobResource.getDescriptor(), Representations::submitted)
                        .creates(Representations::location),
                new Route<>("POST /v1/jobs:parse", JobsGrpc.getParseJobMethod(), "Convert a job file to JSON")
                        .takes(Route.Body.JOB)
                        .returns(Job.getDescriptor(), JobRoutes::parsed),
                new Route<>("GET /v1/jobs", JobsGrpc.getListJobsMethod(), "List jobs")
                        .bind(
                                "filter.tenant",
                                "filter.phases",
                                "filter.name_prefix",
                                "filter.label_selector",
                                "filter.owners",
                                "filter.partitions",
                                "filter.qos",
                                "filter.nodes",
                                "filter.slurm_names",
                                "filter.uids",
                                "filter.array_uids",
                                "filter.start_millis",
                                "filter.end_millis",
                                "filter.waiting",
                                "filter.interrupted",
                                "subtenants",
                                "include_finished",
                                "include_wait_reasons",
                                "oldest_first",
                                "summary")
                        .returns(JobsPage.getDescriptor(), Representations::jobs),
                new Route<>("POST /v1/jobs:cancel", JobsGrpc.getCancelJobsMethod(), "Cancel several jobs")
                        .takes(Route.Body.ARGUMENTS),
                new Route<>(
                                "POST /v1/jobs:update",
                                JobsGrpc.getUpdateJobsMethod(),
                                "Hold, release or change several jobs")
                        .takes(Route.Body.ARGUMENTS),
                new Route<>("GET /v1/jobs/{job}", JobsGrpc.getGetJobMethod(), "Get a job and its tasks")
                        .variant(
                                "GetJob",
                                GetJobRequest.newBuilder()
                                        .setIncludePlacement(true)
                                        .setIncludeFailureOutputs(true)
                                        .build())
                        .bind("job", "tenant")
                        .returns(JobResource.getDescriptor(), Representations::job),
                new Route<>("POST /v1/jobs/{job}:cancel", JobsGrpc.getCancelJobMethod(), "Cancel a job")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), CancelJobResponse::getJob),
                new Route<>("POST /v1/jobs/{job}:resize", JobsGrpc.getResizeJobMethod(), "Resize an elastic group")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), ResizeJobResponse::getJob),
                new Route<>(
                                "POST /v1/jobs/{job}:update",
                                JobsGrpc.getUpdateJobMethod(),
                                "Hold or release a job, or change some of its fields")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), UpdateJobResponse::getJob),
                new Route<>(
                                "POST /v1/jobs/{job}:requeue",
                                JobsGrpc.getRequeueJobMethod(),
                                "Stop a job and queue it again")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), UpdateJobResponse::getJob),
                new Route<>(
                                "POST /v1/jobs/{job}:signal",
                                JobsGrpc.getSignalJobMethod(),
                                "Send a signal to a job's tasks")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), UpdateJobResponse::getJob),
                new Route<>(
                                "POST /v1/jobs/{job}:setPendingReason",
                                JobsGrpc.getSetPendingReasonMethod(),
                                "Say why a job of an external scheduler waits")
                        .bind("job")
                        .takes(Route.Body.ARGUMENTS)
                        .returns(Job.getDescriptor(), UpdateJobResponse::getJob),
                new Route<>("GET /v1/jobs/{job}/events", JobsGrpc.getListJobEventsMethod(), "List a job's events")
                        .bind("job", "tenant")
                        .returns(EventsPage.getDescriptor(), Representations::events),
                new Route<>(
                                "GET /v1/jobs/{job}/tasks/{group}/{index}/output",
                                JobsGrpc.getReadOutputMethod(),
                                "Read a task's output")
                        .bind("job", "group", "index", "tenant", "attempt", "source", "offset", "follow"),
                new Route<>(
                                "GET /v1/jobs/{job}/tasks/{group}/{index}/output/chunks",
                                JobsGrpc.getReadOutputMethod(),
                                "Read one or both outputs of a task as server-sent events")
                        .variant("ReadOutputChunks", ReadOutputRequest.getDefaultInstance())
                        .bind("job", "group", "index", "tenant", "attempt", "source", "offset", "follow")
                        .bind("interleave", "stderr_offset", "timestamps")
                        .streams(Route.Stream.EVENTS),
                new Route<>(
                                "GET /v1/jobs/{job}/tasks/{group}/{index}/files",
                                JobsGrpc.getFetchFilesMethod(),
                                "Fetch files of a task as a tar archive")
                        .bind("job", "group", "index", "tenant", "attempt", "path")
                        .streams(Route.Stream.ARCHIVE));
    }
}
