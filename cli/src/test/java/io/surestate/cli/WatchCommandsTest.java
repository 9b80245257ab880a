package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchRequest;
import io.surestate.api.v1.WatchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class WatchCommandsTest extends CommandFixture {

    private void emit(WatchEvent.Builder event) {
        cluster.changes.add(WatchResponse.newBuilder()
                .setRevision(60)
                .setTimeMillis(NOW)
                .addEvents(event)
                .setLastInRevision(true)
                .setResumeToken("t")
                .build());
    }

    @Test
    void watchesEverythingLineByLine() {
        emit(WatchEvent.newBuilder().setJob(Samples.job()));
        emit(WatchEvent.newBuilder().setTask(Samples.running().getTasks(0)));
        emit(WatchEvent.newBuilder().setNode(Samples.node()));
        emit(WatchEvent.newBuilder().setAllocation(Samples.namedAllocation(AllocationState.ALLOCATION_STATE_BOUND)));
        emit(WatchEvent.newBuilder().setHold(Samples.hold()));
        emit(WatchEvent.newBuilder().setJobRemoved("1f-0"));

        CommandRun run = run("watch", "--jobs", "--list", "--node", "node-a");

        assertThat(run.out())
                .containsPattern("(?m)^14:14:20.000  60 +job +count-up +RUNNING, attempt 2$")
                .containsPattern("task +count-up/worker/0 +RUNNING, attempt 2, on node-a")
                .containsPattern("node +node-a +READY")
                .containsPattern("alloc +a-1 +BOUND, on node-a of name notebook-7")
                .containsPattern("hold +h-1 +STANDING, 2 allocations, by mine")
                .containsPattern("job +count-up +moved to history");
        assertThat(run.err()).contains("COMPACTED").contains("has been compacted");
        assertThat(run.code()).isEqualTo(1);
        WatchRequest requested = cluster.requested(WatchRequest.class);
        assertThat(requested.getInitialList()).isTrue();
        assertThat(requested.getFilter().getJobs()).isTrue();
        assertThat(requested.getFilter().getNode()).isEqualTo("node-a");
        assertThat(run("watch", "--list", "--from", "3").code()).isEqualTo(2);
    }

    @Test
    void watchesOnOverAnOutageAndSaysSoOnce() {
        emit(WatchEvent.newBuilder().setJob(Samples.job()));
        cluster.watchesLost.set(20);
        cluster.watchEnd = FakeCluster.refusal(ErrorCode.ERROR_CODE_PERMISSION_DENIED, "not any more");

        CommandRun run = run("watch", "--timeout", "1ms");

        assertThat(run.out()).containsOnlyOnce("count-up");
        assertThat(run.err())
                .containsOnlyOnce("no server responds; retrying, last revision 60")
                .contains("to resume: ssctl watch --from 60")
                .contains("PERMISSION_DENIED");
        assertThat(run.code()).isEqualTo(1);
        assertThat(cluster.watchesLost).hasValue(0);
    }

    @Test
    void aWatchThatNoServerEverServedEnds() {
        cluster.watchesLost.set(1_000);

        CommandRun run = run("watch", "--timeout", "1s");

        assertThat(run.err()).contains("UNAVAILABLE").doesNotContain("retrying");
        assertThat(run.code()).isEqualTo(3);
    }

    @Test
    void watchesAsDocumentsForPrograms() {
        emit(WatchEvent.newBuilder().setJob(Samples.job()));

        assertThat(run("watch", "-o", "json").out().lines().toList())
                .singleElement()
                .asString()
                .startsWith(
                        "{\"revision\":\"60\",\"time\":\"2026-09-21T14:14:20Z\",\"initial\":false,\"job\":{\"name\":\"count-up\"");
        assertThat(run("watch", "-o", "yaml").out()).startsWith("---\nrevision: \"60\"\n");
    }

    @Test
    void listsGoOnWithALineForEachChange() {
        emit(WatchEvent.newBuilder().setJob(Samples.finishedJob()));
        emit(WatchEvent.newBuilder().setNode(Samples.node()));

        assertThat(run("job", "list", "-w").out().lines().toList())
                .hasSize(3)
                .last()
                .asString()
                .startsWith("count-up  FAILED");
        assertThat(run("job", "list", "-w", "--phase", "running", "-o", "name").out())
                .isEqualTo("count-up\n");
        assertThat(run("node", "list", "-w").out().lines().toList())
                .hasSize(3)
                .last()
                .asString()
                .startsWith("node-a  READY");
    }
}
