package io.surestate.bench.commit;

import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.TaskGroup;
import io.surestate.client.ClusterClient;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** A worker of a {@link ClosedLoop} that repeatedly submits and cancels a job, one command each. */
public final class SubmitCancelLoop implements ClosedLoop.Worker {
    private static final long CALL_SECONDS = 60;

    private static final JobSpec SPEC = JobSpec.newBuilder()
            .setScheduler("nobody")
            .addGroups(TaskGroup.newBuilder()
                    .setName("g")
                    .setCount(1)
                    .setResources(Resources.newBuilder().setCpuMillicores(1000))
                    .addCommand("true"))
            .build();

    private final LeaderTarget leader;
    private final Supplier<String> names;
    /** Empty = none. */
    private String submitted = "";

    private SubmitCancelLoop(LeaderTarget leader, Supplier<String> names) {
        this.leader = leader;
        this.names = names;
    }

    static ClosedLoop on(LeaderTarget leader) {
        String prefix = "bench-" + Long.toHexString(System.nanoTime()) + "-";
        AtomicLong jobs = new AtomicLong();
        return new ClosedLoop(() -> new SubmitCancelLoop(leader, () -> prefix + jobs.incrementAndGet()));
    }

    public static ClosedLoop atLeader(ClusterClient client) {
        return on(LeaderTarget.of(client));
    }

    @Override
    public void call(ClosedLoop.Completion completion) {
        if (submitted.isEmpty()) {
            submitted = names.get();
            calls().submitJob(
                            SubmitJobRequest.newBuilder()
                                    .setHeader(leader.header(submitted + "-s"))
                                    .setJob(Job.newBuilder().setName(submitted).setSpec(SPEC))
                                    .build(),
                            completion.observer());
        } else {
            String name = submitted;
            submitted = "";
            calls().cancelJob(
                            CancelJobRequest.newBuilder()
                                    .setHeader(leader.header(name + "-c"))
                                    .setJob(name)
                                    .build(),
                            completion.observer());
        }
    }

    @Override
    public boolean canStop() {
        return submitted.isEmpty();
    }

    private JobsGrpc.JobsStub calls() {
        return JobsGrpc.newStub(leader.channel()).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }
}
