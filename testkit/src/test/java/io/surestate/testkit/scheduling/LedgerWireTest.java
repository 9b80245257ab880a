package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.MethodDescriptor;
import io.surestate.api.v1.AcknowledgeOutcomesRequest;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationRef;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.CommitPlanRequest;
import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.ConfirmHoldRequest;
import io.surestate.api.v1.DeviceRef;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.FenceNodeRequest;
import io.surestate.api.v1.FreezeRequest;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.GetOutcomeRequest;
import io.surestate.api.v1.GetOutcomeResponse;
import io.surestate.api.v1.HoldPlanRequest;
import io.surestate.api.v1.HoldPlanResponse;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListAllocationsRequest;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.PageRequest;
import io.surestate.api.v1.Placement;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.ReleaseAllocationsRequest;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.RequestState;
import io.surestate.api.v1.RequestsGrpc;
import io.surestate.client.SurestateException;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The ledger as a client in another process meets it. All tests share one cluster; each leaves it without allocations. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("scheduling")
class LedgerWireTest {
    private static final Duration CALL = Duration.ofSeconds(30);
    private static final long HOUR_MILLIS = 3_600_000;

    @TempDir
    private static Path directory;

    private ProcessCluster cluster;
    private Api api;
    private Node node;

    @BeforeAll
    void start() {
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        cluster = ProcessCluster.start(layout);
        api = Api.of(layout);
        cluster.startFakeNodes("fake", "1x8");
        await().atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> api.nodes().getNodes(0).getStatus().getState() == NodeState.NODE_STATE_READY);
        node = api.nodes().getNodes(0);
    }

    @AfterAll
    void stop() {
        api.close();
        cluster.close();
    }

    @AfterEach
    void releaseAll() {
        allocations().stream().map(Allocation::getName).distinct().forEach(this::release);
        assertThat(allocations()).isEmpty();
    }

    private List<Allocation> allocations() {
        return call(LedgerGrpc.getListAllocationsMethod(), ListAllocationsRequest.getDefaultInstance())
                .getAllocationsList();
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return api.client().call(method, request, CALL);
    }

    private <Q, R> void refused(MethodDescriptor<Q, R> method, Q request, ErrorCode code, String part) {
        SurestateException refused = catchThrowableOfType(SurestateException.class, () -> call(method, request));
        assertThat(refused).as("%s %s", method.getFullMethodName(), part).isNotNull();
        assertThat(refused.code()).isEqualTo(code);
        assertThat(refused.getMessage()).contains(part);
    }

    private static RequestHeader header(String id) {
        return RequestHeader.newBuilder().setRequestId(id).build();
    }

    private Plan plan(String name, int device) {
        return Plan.newBuilder()
                .setScheduler("mine")
                .addGangs(GangPlacement.newBuilder()
                        .setName(name)
                        .addPlacements(Placement.newBuilder()
                                .setNode(node.getName())
                                .setNodeEpoch(node.getStatus().getEpoch())
                                .setClaim(Claim.newBuilder()
                                        .addDevices(DeviceShare.newBuilder()
                                                .setOrdinal(device)
                                                .setMilli(1_000)))))
                .build();
    }

    private CommitPlanResponse commit(String id, String name, int device) {
        return call(
                LedgerGrpc.getCommitPlanMethod(),
                CommitPlanRequest.newBuilder()
                        .setHeader(header(id))
                        .setPlan(plan(name, device))
                        .build());
    }

    private GetOutcomeResponse outcome(String id, boolean seal) {
        return call(
                RequestsGrpc.getGetOutcomeMethod(),
                GetOutcomeRequest.newBuilder().setRequestId(id).setSeal(seal).build());
    }

    @Test
    void aRepeatedPlanGetsTheSameAllocations() {
        CommitPlanResponse first = commit("repeated", "a", 0);
        assertThat(first.getCommitted()).isTrue();
        assertThat(commit("repeated", "a", 0)).isEqualTo(first);
        assertThat(allocations()).singleElement().satisfies(allocation -> {
            assertThat(allocation.getId())
                    .isEqualTo(first.getGangs(0).getAllocations(0).getId());
            assertThat(allocation.getEpoch()).isEqualTo(first.getRevision());
        });
    }

    @Test
    void anAdminNeedsNoTenantForTheIdOfAHoldOrAnAllocation() {
        String hold = call(
                        LedgerGrpc.getHoldPlanMethod(),
                        HoldPlanRequest.newBuilder()
                                .setHeader(header("foreign").toBuilder().setTenant("vision"))
                                .setTtlMillis(HOUR_MILLIS)
                                .setPlan(plan("foreign", 0))
                                .build())
                .getHold()
                .getId();
        ConfirmHoldRequest.Builder confirm = ConfirmHoldRequest.newBuilder().setHold(hold);
        refused(
                LedgerGrpc.getConfirmHoldMethod(),
                confirm.setHeader(header("wrong").toBuilder().setTenant("speech"))
                        .build(),
                ErrorCode.ERROR_CODE_NOT_FOUND,
                hold);
        call(
                LedgerGrpc.getConfirmHoldMethod(),
                confirm.setHeader(header("confirm-foreign")).build());
        assertThat(outcome("confirm-foreign", false).getState()).isEqualTo(RequestState.REQUEST_STATE_DONE);
        Allocation bound = allocations().get(0);
        assertThat(bound.getTenant()).isEqualTo("vision");
        call(
                LedgerGrpc.getReleaseAllocationsMethod(),
                ReleaseAllocationsRequest.newBuilder()
                        .setHeader(header("release-foreign"))
                        .addAllocations(AllocationRef.newBuilder()
                                .setNode(bound.getNode())
                                .setId(bound.getId())
                                .setEpoch(bound.getEpoch()))
                        .build());
        assertThat(allocations()).isEmpty();
    }

    @Test
    void aPlanThatIsOnlyValidatedChangesNothing() {
        CommitPlanRequest.Builder request = CommitPlanRequest.newBuilder()
                .setHeader(header("validated").toBuilder().setValidateOnly(true))
                .setPlan(plan("a", 0));
        CommitPlanResponse answer = call(LedgerGrpc.getCommitPlanMethod(), request.build());
        assertThat(answer.getCommitted()).isTrue();
        assertThat(answer.getRevision()).isZero();
        assertThat(outcome("validated", false).getState()).isEqualTo(RequestState.REQUEST_STATE_UNKNOWN);
        commit("real", "b", 0);
        assertThat(call(LedgerGrpc.getCommitPlanMethod(), request.build()).getConflictsCount())
                .isEqualTo(1);
    }

    @Test
    void whatBecameOfARequestCanBeAskedSealedAndAcknowledged() {
        assertThat(outcome("asked", false).getState()).isEqualTo(RequestState.REQUEST_STATE_UNKNOWN);
        assertThat(outcome("sealed", true).getState()).isEqualTo(RequestState.REQUEST_STATE_SEALED);
        CommitPlanRequest late = CommitPlanRequest.newBuilder()
                .setHeader(header("sealed"))
                .setPlan(plan("late", 1))
                .build();
        refused(LedgerGrpc.getCommitPlanMethod(), late, ErrorCode.ERROR_CODE_REQUEST_SEALED, "sealed");
        CommitPlanResponse done = commit("asked", "a", 0);
        GetOutcomeResponse reported = outcome("asked", true);
        assertThat(reported.getState()).isEqualTo(RequestState.REQUEST_STATE_DONE);
        assertThat(reported.getRevision()).isEqualTo(done.getRevision());
        assertThat(reported.getPlan().getCommittedCount()).isEqualTo(1);
        call(
                RequestsGrpc.getAcknowledgeOutcomesMethod(),
                AcknowledgeOutcomesRequest.newBuilder().addRequestIds("asked").build());
        assertThat(outcome("asked", false).getState()).isEqualTo(RequestState.REQUEST_STATE_ACKNOWLEDGED);
        refused(
                LedgerGrpc.getCommitPlanMethod(),
                CommitPlanRequest.newBuilder()
                        .setHeader(header("asked"))
                        .setPlan(plan("a", 0))
                        .build(),
                ErrorCode.ERROR_CODE_REQUEST_ACKNOWLEDGED,
                "took effect at revision " + done.getRevision());
    }

    @Test
    void historyTellsWhichEntryDidWhat() {
        CommitPlanResponse first = commit("first", "a", 3);
        release("a");
        commit("second", "b", 3);
        commit("third", "c", 4);
        List<Allocation> reported = new ArrayList<>();
        ListHistoryRequest.Builder request = ListHistoryRequest.newBuilder()
                .setDevice(DeviceRef.newBuilder().setNode(node.getName()).setOrdinal(3))
                .setPage(PageRequest.newBuilder().setSize(1));
        boolean more = true;
        while (more) {
            var page = call(LedgerGrpc.getListHistoryMethod(), request.build());
            reported.addAll(page.getChangesList());
            more = !page.getPage().getNextPageToken().isEmpty();
            request.getPageBuilder().setToken(page.getPage().getNextPageToken());
        }
        assertThat(reported).extracting(Allocation::getName).containsExactly("a", "a", "b");
        assertThat(reported)
                .extracting(Allocation::getState)
                .containsExactly(
                        AllocationState.ALLOCATION_STATE_BOUND,
                        AllocationState.ALLOCATION_STATE_RELEASED,
                        AllocationState.ALLOCATION_STATE_BOUND);
        assertThat(reported.get(0).getRevision()).isEqualTo(first.getRevision());
        assertThat(reported.get(1).getEpoch()).isEqualTo(first.getRevision());
        assertThat(reported.get(0).getScheduler()).isEqualTo("mine");

        List<Allocation> withoutJob = new ArrayList<>();
        request.setWithoutJob(true);
        do {
            var page = call(LedgerGrpc.getListHistoryMethod(), request.build());
            withoutJob.addAll(page.getChangesList());
            request.getPageBuilder().setToken(page.getPage().getNextPageToken());
        } while (!request.getPage().getToken().isEmpty());
        assertThat(withoutJob)
                .containsSubsequence(reported)
                .doesNotHaveDuplicates()
                .noneMatch(Allocation::hasTask);
    }

    private void release(String name) {
        call(
                LedgerGrpc.getReleaseAllocationsMethod(),
                ReleaseAllocationsRequest.newBuilder().setName(name).build());
    }

    @Test
    void badInputIsRefusedByItsName() {
        for (long ttl : new long[] {0, -1, Long.MAX_VALUE}) {
            refused(
                    LedgerGrpc.getHoldPlanMethod(),
                    HoldPlanRequest.newBuilder()
                            .setPlan(plan("a", 0))
                            .setTtlMillis(ttl)
                            .build(),
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "ttl: " + ttl);
        }
        refused(
                LedgerGrpc.getConfirmHoldMethod(),
                ConfirmHoldRequest.newBuilder().setHold("never").build(),
                ErrorCode.ERROR_CODE_NOT_FOUND,
                "never");
        refused(
                LedgerGrpc.getCommitPlanMethod(),
                CommitPlanRequest.newBuilder()
                        .setPlan(plan("a", 0).toBuilder().setSeenRevision(Long.MAX_VALUE))
                        .build(),
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                "seenRevision");
        refused(
                LedgerGrpc.getReleaseAllocationsMethod(),
                ReleaseAllocationsRequest.getDefaultInstance(),
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                "either a name or allocations");
        refused(
                LedgerGrpc.getListHistoryMethod(),
                ListHistoryRequest.getDefaultInstance(),
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                "subject");
        refused(
                NodesGrpc.getFenceNodeMethod(),
                FenceNodeRequest.newBuilder().setName(node.getName()).build(),
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                "poweredOff");
        refused(
                NodesGrpc.getFenceNodeMethod(),
                FenceNodeRequest.newBuilder()
                        .setName(node.getName())
                        .setPoweredOff(true)
                        .build(),
                ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                "its agent answers");
        refused(
                ClusterGrpc.getFreezeMethod(),
                FreezeRequest.newBuilder().setForMillis(25 * HOUR_MILLIS).build(),
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                "for: 90000000");
        assertThat(allocations()).isEmpty();
    }

    @Test
    void aHoldIsConfirmedOnce() {
        HoldPlanResponse held = call(
                LedgerGrpc.getHoldPlanMethod(),
                HoldPlanRequest.newBuilder()
                        .setPlan(plan("a", 0))
                        .setTtlMillis(HOUR_MILLIS)
                        .build());
        ConfirmHoldRequest confirm =
                ConfirmHoldRequest.newBuilder().setHold(held.getHold().getId()).build();
        assertThat(call(LedgerGrpc.getConfirmHoldMethod(), confirm).getConflictsList())
                .isEmpty();
        refused(LedgerGrpc.getConfirmHoldMethod(), confirm, ErrorCode.ERROR_CODE_HOLD_OVER, "was CONFIRMED at cluster");
    }
}
