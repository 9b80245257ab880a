package io.surestate.agent.segment;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.PrestartStage;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;

/** The stage that puts an isolated task behind its job's packet filter. */
public final class NetworkStage extends PrestartStage {
    private final NetworkSegments segments;

    public NetworkStage(NetworkSegments segments, Executor workers) {
        super(workers);
        this.segments = segments;
    }

    @Override
    public String name() {
        return "network";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_NETWORK_FAILED;
    }

    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) {
        launched.stream().filter(task -> appliesTo(task.desired())).forEach(task -> {
            segments.adopt(task.desired());
            track(task.allocationId());
        });
        return List.of();
    }

    @Override
    public void follow(DesiredState desired) {
        segments.update(desired.getSegmentsList());
    }

    @Override
    protected boolean appliesTo(DesiredTask task) {
        return NetworkSegments.isIsolated(task);
    }

    @Override
    protected void setUp(Launch launch) throws IOException {
        segments.admit(launch.task()).ifPresent(procsFile -> launch.addInstruction("door", procsFile.toString()));
    }

    @Override
    protected boolean tearDown(String allocationId) {
        segments.remove(allocationId);
        return true;
    }
}
