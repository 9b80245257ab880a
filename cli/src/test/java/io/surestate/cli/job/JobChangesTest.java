package io.surestate.cli.job;

import static io.surestate.api.v1.NodeState.NODE_STATE_LOST;
import static io.surestate.api.v1.NodeState.NODE_STATE_READY;
import static io.surestate.api.v1.NodeState.NODE_STATE_SUSPECTED;
import static io.surestate.api.v1.NodeState.NODE_STATE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.WatchEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobChangesTest {
    private static final Job TRAIN = job("train");
    private static final Job SERVE = job("serve");

    private List<JobRow> listed = List.of(row(TRAIN, NODE_STATE_UNSPECIFIED), row(SERVE, NODE_STATE_UNSPECIFIED));
    private int requested;
    private final JobChanges changes = new JobChanges(listed, () -> {
        requested++;
        return listed;
    });

    private static Job job(String name) {
        return Job.newBuilder().setName(name).setUid("uid-of-" + name).build();
    }

    private static JobRow row(Job job, NodeState node) {
        return new JobRow(job, node);
    }

    private static WatchEvent changed(Job job) {
        return WatchEvent.newBuilder().setJob(job).build();
    }

    private static WatchEvent changed(NodeState node) {
        return WatchEvent.newBuilder()
                .setNode(Node.newBuilder().setStatus(NodeStatus.newBuilder().setState(node)))
                .build();
    }

    private List<JobRow> after(WatchEvent... events) {
        return changes.after(List.of(events), job -> true);
    }

    @Test
    void aJobIsToldOfWhenItsNodeFallsSilentAndWhenItAnswersAgain() {
        listed = List.of(row(TRAIN, NODE_STATE_SUSPECTED), row(SERVE, NODE_STATE_UNSPECIFIED));
        assertThat(after(changed(NODE_STATE_SUSPECTED))).containsExactly(row(TRAIN, NODE_STATE_SUSPECTED));
        listed = List.of(row(TRAIN, NODE_STATE_LOST), row(SERVE, NODE_STATE_UNSPECIFIED));
        assertThat(after(changed(NODE_STATE_LOST))).containsExactly(row(TRAIN, NODE_STATE_LOST));
        listed = List.of(row(TRAIN, NODE_STATE_UNSPECIFIED), row(SERVE, NODE_STATE_UNSPECIFIED));
        assertThat(after(changed(NODE_STATE_READY))).containsExactly(row(TRAIN, NODE_STATE_UNSPECIFIED));
    }

    @Test
    void aJobThatChangesIsToldOfOnceWithTheStateOfItsNodes() {
        listed = List.of(row(TRAIN, NODE_STATE_LOST), row(SERVE, NODE_STATE_UNSPECIFIED));
        assertThat(after(changed(NODE_STATE_LOST), changed(TRAIN))).containsExactly(row(TRAIN, NODE_STATE_LOST));
        assertThat(after(changed(SERVE))).containsExactly(row(SERVE, NODE_STATE_UNSPECIFIED));
        listed = List.of(row(SERVE, NODE_STATE_UNSPECIFIED));
        assertThat(after(changed(TRAIN))).containsExactly(row(TRAIN, NODE_STATE_UNSPECIFIED));
    }

    @Test
    void theListIsNotAskedForWhileAllNodesAnswer() {
        assertThat(after(changed(TRAIN), changed(NODE_STATE_READY)))
                .containsExactly(row(TRAIN, NODE_STATE_UNSPECIFIED));
        assertThat(changes.after(List.of(changed(TRAIN)), job -> false)).isEmpty();
        assertThat(requested).isZero();
    }
}
