package io.surestate.bench.compare;

import io.grpc.Channel;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.testkit.cluster.Api;
import java.time.Duration;
import java.util.function.Consumer;

/** A write to Surestate is the submission of a held job. */
record WatchedJobs(Channel leader, Channel follower) implements WatchedStore {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Override
    public void write(String name) {
        SubmitJobRequest.Builder request = SubmitJobRequest.newBuilder().setJob(Api.shellJob(name, 1, "true"));
        request.getHeaderBuilder().setRequestId(name);
        request.getJobBuilder().getSpecBuilder().setHeld(true);
        JobsGrpc.newBlockingStub(leader).withDeadlineAfter(TIMEOUT).submitJob(request.build());
    }

    @Override
    public void read(String name) {
        JobsGrpc.newBlockingStub(follower)
                .withDeadlineAfter(TIMEOUT)
                .getJob(GetJobRequest.newBuilder().setJob(name).build());
    }

    @Override
    public void watch(boolean atLeader, Consumer<Boolean> messages) {
        WatchGrpc.newStub(atLeader ? leader : follower)
                .watchChanges(
                        WatchRequest.newBuilder()
                                .setFilter(WatchFilter.newBuilder().setJobs(true))
                                .build(),
                        WatchedStore.observer(message -> messages.accept(message.getEventsCount() > 0)));
    }
}
