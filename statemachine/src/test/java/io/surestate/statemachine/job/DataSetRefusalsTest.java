package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DataSetRoom;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataSetRefusalsTest {
    private final TestCluster cluster = TestCluster.with("n0");

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Returns the uid of a job that the only node has refused. */
    private String refuse(int level, long cacheBytes) {
        cluster.run(Commands.raiseLevel(level));
        Hello.Builder hello = Commands.hello("n0");
        hello.getConditionsBuilder().setDataSetRoom(DataSetRoom.newBuilder().setBytes(cacheBytes));
        cluster.run(Commands.register(hello));
        JobSpec.Builder spec = Commands.gang(1, 0, 1).clearRetry();
        spec.getGroupsBuilder(0).addDataSetsBuilder().setName("w").setPath("/data");
        String uid = cluster.start("job", spec.build()).getUid();
        cluster.report(
                cluster.task(uid, 0),
                TaskState.TASK_STATE_FAILED,
                report -> report.setEndCode(EndCode.END_CODE_DATA_SET_REFUSED).setReason("no room"));
        return uid;
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevels.DATA_SET_ROOM - 1, FeatureLevels.DATA_SET_ROOM})
    void theRoomAndARefusalCountOnlyAtTheirLevel(int level) {
        String uid = refuse(level, 1);

        boolean counts = level >= FeatureLevels.DATA_SET_ROOM;
        assertThat(cluster.state().node("n0").orElseThrow().node().getStatus().hasDataSetRoom())
                .isEqualTo(counts);
        assertThat(cluster.state().job(uid).isPresent()).isEqualTo(counts);
    }

    @Test
    void aJobThatFitsNowhereFailsAndSaysSo() {
        JobStatus status =
                cluster.finished(refuse(FeatureLevels.DATA_SET_ROOM, 0)).getStatus();

        assertThat(status.getTermination().getCode()).isEqualTo(EndCode.END_CODE_DATA_SET_FAILED);
        assertThat(status.getReason()).endsWith("no room; no node can hold its data sets");
    }
}
