package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CommitPlanRequest;
import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.GetOutcomeRequest;
import io.surestate.api.v1.GetOutcomeResponse;
import io.surestate.api.v1.HoldPlanRequest;
import io.surestate.api.v1.HoldPlanResponse;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.ListAllocationsRequest;
import io.surestate.api.v1.ListAllocationsResponse;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListHoldsRequest;
import io.surestate.api.v1.ListHoldsResponse;
import io.surestate.api.v1.PlacedGang;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.PlanMode;
import io.surestate.api.v1.ReleaseAllocationsRequest;
import io.surestate.api.v1.ReleaseAllocationsResponse;
import io.surestate.api.v1.RequestState;
import io.surestate.api.v1.TaskRef;
import io.surestate.command.ExitCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LedgerCommandsTest extends CommandFixture {

    private static final String PLAN = """
            scheduler: mine
            seenRevision: 41
            mode: PER_GROUP
            gangs:
              - name: notebook-7
                placements:
                  - node: node-a
                    nodeEpoch: 42
                    claim:
                      cores: [{coreId: 3, milli: 1000}]
                      memory: 4Gi
                      devices: [{ordinal: 0, milli: 1000}]
            """;

    @Test
    void listsAllocationsWithTheirOwnersAndWhenTheyEnd() {
        cluster.replies.put(
                ListAllocationsRequest.class,
                ListAllocationsResponse.newBuilder()
                        .addAllocations(Samples.namedAllocation(AllocationState.ALLOCATION_STATE_HELD))
                        .build());
        cluster.replies.put(
                ListHoldsRequest.class,
                ListHoldsResponse.newBuilder().addHolds(Samples.hold()).build());

        assertThat(run("alloc", "list", "--state", "held,releasing").out()).isEqualTo("""
                NODE    ID   OWNER            STATE  CPU  MEMORY  DEVICES  AGE  EXPIRES
                node-a  a-1  name notebook-7  HELD   1    4Gi     1        1m   in 2m5s
                """);
        assertThat(cluster.requested(ListAllocationsRequest.class).getFilter().getStatesList())
                .containsExactly(AllocationState.ALLOCATION_STATE_HELD, AllocationState.ALLOCATION_STATE_RELEASING);
        assertThat(run("alloc", "list", "--state", "gone").err()).contains("expected: held, nominated");
    }

    @Test
    void releasesWhatStandsUnderAName() {
        cluster.replies.put(
                ReleaseAllocationsRequest.class,
                ReleaseAllocationsResponse.newBuilder()
                        .setReleased(3)
                        .setRevision(9)
                        .build());

        assertThat(run("alloc", "release", "notebook-7").out()).isEqualTo("notebook-7: 3 released at revision 9\n");
        assertThat(cluster.requested(ReleaseAllocationsRequest.class)
                        .getHeader()
                        .getRequestId())
                .isNotEmpty();
    }

    @Test
    void refusesToReleaseANameThatNobodyHas() {
        CommandRun run = run("alloc", "release", "notebok-7");

        assertThat(run.err()).startsWith("ssctl: NOT_FOUND: name: notebok-7: no such allocation");
        assertThat(run.code()).isEqualTo(ExitCode.REFUSED);
    }

    @Test
    void showsJobsByTheNamesThatPeopleKnow() {
        Allocation place = Allocation.newBuilder()
                .setId("a-2")
                .setNode("node-a")
                .setTask(TaskRef.newBuilder().setJobUid("1f-0").setGroup("worker"))
                .build();
        cluster.replies.put(
                ListAllocationsRequest.class,
                ListAllocationsResponse.newBuilder()
                        .addAllocations(place)
                        .addJobNames("count-up")
                        .build());
        cluster.replies.put(
                ListHistoryRequest.class,
                ListHistoryResponse.newBuilder()
                        .addChanges(place)
                        .addJobNames("count-up")
                        .build());

        assertThat(run("alloc", "list").out()).contains(" job count-up/worker/0 ");
        assertThat(run("alloc", "list", "-o", "json").out()).contains("\"jobUid\" : \"1f-0\"");
        assertThat(run("ledger", "history", "node-a").out()).contains(" job count-up/worker/0 ");
    }

    @Test
    void listsHoldsThatStand() {
        cluster.replies.put(
                ListHoldsRequest.class,
                ListHoldsResponse.newBuilder()
                        .addHolds(Samples.hold())
                        .addHolds(Samples.hold().toBuilder().setId("h-0").setState(HoldState.HOLD_STATE_EXPIRED))
                        .build());

        assertThat(run("hold", "list", "-o", "name").out()).isEqualTo("h-1\n");
        assertThat(run("hold", "list", "--all", "-o", "name").out()).isEqualTo("h-1\nh-0\n");
        assertThat(run("hold", "list").out()).contains("STANDING", "name notebook-7", "in 2m5s");
    }

    @Test
    void commitsAPlanFromAFile() {
        cluster.replies.put(
                CommitPlanRequest.class,
                CommitPlanResponse.newBuilder()
                        .setRevision(50)
                        .setCommitted(true)
                        .addGangs(PlacedGang.newBuilder()
                                .setName("notebook-7")
                                .setState(AllocationState.ALLOCATION_STATE_BOUND)
                                .addAllocations(AllocationRef.newBuilder().setId("a-1")))
                        .build());

        CommandRun run = CommandRun.of(
                Map.of("SSCTL_SERVER", cluster.address()), PLAN, "plan", "commit", "-f", "-", "--request-id", "r-1");

        assertThat(run.code()).as(run.err()).isZero();
        assertThat(run.out()).startsWith("committed at revision 50\n").contains("name notebook-7", "BOUND");
        Plan plan = cluster.requested(CommitPlanRequest.class).getPlan();
        assertThat(plan.getSeenRevision()).isEqualTo(41);
        assertThat(plan.getMode()).isEqualTo(PlanMode.PLAN_MODE_PER_GROUP);
        assertThat(plan.getGangs(0).getPlacements(0).getNodeEpoch()).isEqualTo(42);
        assertThat(plan.getGangs(0).getPlacements(0).getClaim().getMemoryBytes())
                .isEqualTo(4L << 30);
        assertThat(plan.getGangs(0).getPlacements(0).getClaim().getDevices(0).getMilli())
                .isEqualTo(1_000);
    }

    @Test
    void exitsWithOneAndTheConflictsOfAPlan() {
        cluster.replies.put(
                CommitPlanRequest.class,
                CommitPlanResponse.newBuilder()
                        .setRevision(50)
                        .addConflicts(PlanConflict.newBuilder()
                                .setKind(ConflictKind.CONFLICT_KIND_TAKEN)
                                .setNode("node-a")
                                .setWhat("device 0")
                                .setHolder("a-0")
                                .setSinceRevision(12)
                                .setMessage("device 0: 1000 asked, 0 free"))
                        .build());

        CommandRun run = CommandRun.of(Map.of("SSCTL_SERVER", cluster.address()), PLAN, "plan", "commit", "-f", "-");

        assertThat(run.code()).isEqualTo(1);
        assertThat(run.out()).startsWith("refused at revision 50\n").contains("TAKEN", "device 0", "a-0", "12");
        assertThat(CommandRun.of(
                                Map.of("SSCTL_SERVER", cluster.address()),
                                PLAN,
                                "plan",
                                "commit",
                                "-f",
                                "-",
                                "--validate-only")
                        .out())
                .startsWith("would be refused\n");
    }

    @Test
    void holdsAPlan() {
        cluster.replies.put(
                HoldPlanRequest.class,
                HoldPlanResponse.newBuilder()
                        .setHold(Samples.hold())
                        .setRevision(50)
                        .build());

        CommandRun run = CommandRun.of(
                Map.of("SSCTL_SERVER", cluster.address()), PLAN, "plan", "hold", "-f", "-", "--ttl", "10m");

        assertThat(run.out()).isEqualTo("h-1\n");
        assertThat(cluster.requested(HoldPlanRequest.class).getTtlMillis()).isEqualTo(600_000);
    }

    @Test
    void looksBackAtADeviceANodeAJobAndAnAllocation() {
        cluster.jobs.add(GetJobResponse.newBuilder()
                .setJob(Job.newBuilder().setUid("00000000000000a3-000000"))
                .build());
        cluster.replies.put(
                ListHistoryRequest.class,
                ListHistoryResponse.newBuilder()
                        .addChanges(Samples.namedAllocation(AllocationState.ALLOCATION_STATE_RELEASED))
                        .build());

        assertThat(run("ledger", "history", "node-a/3").out())
                .contains("2026-09-21 14:13:20", "RELEASED", "name notebook-7", "44", "40", "mine", "anonymous");
        assertThat(cluster.requested(ListHistoryRequest.class).getDevice().getOrdinal())
                .isEqualTo(3);
        cluster.requests.clear();
        run("ledger", "history", "node-a");
        assertThat(cluster.requested(ListHistoryRequest.class).getNode()).isEqualTo("node-a");
        cluster.requests.clear();
        run("ledger", "history", "00000000000000a3-000000");
        assertThat(cluster.requested(ListHistoryRequest.class).getJobUid()).isEqualTo("00000000000000a3-000000");
        cluster.requests.clear();
        cluster.refusals.add(FakeCluster.refusal(ErrorCode.ERROR_CODE_NOT_FOUND, "job: none"));
        run("ledger", "history", "00000000000000a3-000001");
        assertThat(cluster.requested(ListHistoryRequest.class).getAllocation()).isEqualTo("00000000000000a3-000001");
        assertThat(run("ledger", "history", "node-a/x").code()).isEqualTo(2);
        assertThat(run("ledger", "history", "").code()).isEqualTo(2);
    }

    @Test
    void saysThatANodeIsNotKnown() {
        cluster.replies.put(
                GetNodeRequest.class,
                FakeCluster.refusal(ErrorCode.ERROR_CODE_NOT_FOUND, "node: nope (expected: ...)"));
        for (CommandRun run : List.of(run("alloc", "list", "--node", "nope"), run("ledger", "history", "nope/3"))) {
            assertThat(run.err()).contains("nope: no such node");
            assertThat(run.code()).isEqualTo(1);
        }
    }

    @Test
    void tellsWhatBecameOfARequest() {
        cluster.replies.put(
                GetOutcomeRequest.class,
                GetOutcomeResponse.newBuilder()
                        .setRequestId("r-1")
                        .setState(RequestState.REQUEST_STATE_DONE)
                        .setJob(Job.newBuilder().setName("count-up").setUid("u"))
                        .setRevision(7)
                        .build());

        assertThat(run("request", "get", "r-1", "--seal").out())
                .contains("State:     DONE\n", "Result:    job count-up, uid u\n");
        assertThat(cluster.requested(GetOutcomeRequest.class).getSeal()).isTrue();
    }
}
