package io.surestate.server.subsystem.job;

import io.grpc.stub.StreamObserver;
import io.surestate.api.JobGates;
import io.surestate.api.v1.FetchFilesRequest;
import io.surestate.api.v1.FetchFilesResponse;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.OutputRequest;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.ReadOutputResponse;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskRef;
import io.surestate.server.api.ApiContext;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderStreams;
import io.surestate.server.federation.RemoteJobs;
import io.surestate.server.subsystem.job.batch.JobScope;
import io.surestate.server.subsystem.node.relay.OutputRelay;

/** Serves the logs and the files of tasks, from their agents or from peer regions, by way of the leader. Thread-safe. */
final class TaskOutputs {
    private final LeaderStreams streams;
    private final OutputRelay outputs;
    private final RemoteJobs remote;

    TaskOutputs(OutputRelay outputs, RemoteJobs remote, ApiContext api) {
        this.streams = new LeaderStreams(api);
        this.outputs = outputs;
        this.remote = remote;
    }

    void read(ReadOutputRequest request, StreamObserver<ReadOutputResponse> caller) {
        streams.serve(JobsGrpc.getReadOutputMethod(), request, caller, (view, responses) -> {
            JobScope scope = JobScope.of(request.getTenant());
            JobLookup.Found found = JobLookup.find(view, scope, request.getJob());
            Authorizer.memberRefusal(found.job()).ifPresent(refused -> {
                throw refused;
            });
            if (JobGates.isRemote(found.job())) {
                remote.relay(
                        found.job(),
                        JobsGrpc.getReadOutputMethod(),
                        uid -> request.toBuilder().clearTenant().setJob(uid).build(),
                        responses);
                return;
            }
            Task task = JobLookup.task(view, found, request.getGroup(), request.getIndex(), request.getAttempt());
            if (request.getAcknowledge()) {
                Authorizer.requireOwner(found.job());
                outputs.acknowledge(task.getNode(), outputRequest(request, task));
                responses.onCompleted();
                return;
            }
            OutputRequest wanted = outputRequest(request, task);
            OutputNodes.absence(view.state(), task)
                    .ifPresentOrElse(
                            absence -> new OutputFileReads(outputs, found, task, absence)
                                    .read(view.state(), wanted, responses),
                            () -> outputs.read(task.getNode(), wanted, responses));
        });
    }

    void fetch(FetchFilesRequest request, StreamObserver<FetchFilesResponse> caller) {
        streams.serve(JobsGrpc.getFetchFilesMethod(), request, caller, (view, responses) -> {
            JobScope scope = JobScope.of(request.getTenant());
            String path = RuntimeEnvironmentAdmission.taskPath(request.getPath());
            JobLookup.Found found = JobLookup.find(view, scope, request.getJob());
            if (!Authorizer.isLoginOperator(Callers.current())) {
                Authorizer.requireOwner(found.job());
            }
            if (JobGates.isRemote(found.job())) {
                remote.relay(
                        found.job(),
                        JobsGrpc.getFetchFilesMethod(),
                        uid -> request.toBuilder().clearTenant().setJob(uid).build(),
                        responses);
                return;
            }
            Task task = JobLookup.task(view, found, request.getGroup(), request.getIndex(), request.getAttempt());
            outputs.fetch(
                    OutputNodes.require(view.state(), task),
                    OutputRequest.newBuilder()
                            .setAllocationId(task.getAllocationId())
                            .setArchivePath(path)
                            .build(),
                    responses);
        });
    }

    private static OutputRequest outputRequest(ReadOutputRequest request, Task task) {
        return OutputRequest.newBuilder()
                .setAllocationId(task.getAllocationId())
                .setTask(TaskRef.newBuilder()
                        .setJobUid(task.getJobUid())
                        .setGroup(task.getGroup())
                        .setIndex(task.getIndex())
                        .setAttempt(task.getAttempt()))
                .setSource(request.getSource())
                .setOffset(request.getOffset())
                .setFollow(request.getFollow())
                .setInterleave(request.getInterleave())
                .setTimestamps(request.getTimestamps())
                .setStderrOffset(request.getStderrOffset())
                .build();
    }
}
