package io.surestate.server.api.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.log.v1.SubmitJob;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.decision.Caller;
import io.surestate.statemachine.state.Change;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.HeapSize;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StateMemoryLimitTest {
    private final LoneServer server = LoneServer.leading();
    private final Job wide = LoneServer.job("wide", 1_000, 100);
    private final StateMemoryLimit limit = new StateMemoryLimit(HeapSize.ofSubmitted(wide) * 3 / 2);

    private static Envelope submit(Job job) {
        return Envelope.newBuilder()
                .setSubmitJob(SubmitJob.newBuilder().setJob(job))
                .build();
    }

    @Test
    void refusesJobsButNoCancelWhileTasksFillTheMemory() {
        assertThat(limit.refusal(server.state(), submit(wide))).isEmpty();

        server.submit(wide);
        assertThat(limit.refusal(server.state(), submit(wide))).hasValueSatisfying(refused -> {
            assertThat(refused.detail().getCode()).isEqualTo(ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED);
            assertThat(refused.detail().getRetryable()).isFalse();
            assertThat(refused.getMessage()).contains("SURESTATED_HEAP");
        });
        Envelope cancel = Envelope.newBuilder()
                .setCancelJob(CancelJob.getDefaultInstance())
                .build();
        assertThat(new StateMemoryLimit(1).refusal(server.state(), cancel)).isEmpty();

        server.cancel("wide");
        assertThat(server.state().heapBytes()).isZero();
    }

    @Test
    void countsJobsThatAreBeingCommitted() {
        CompletableFuture<String> first = new CompletableFuture<>();
        limit.reserving(server::state, submit(wide), command -> first);

        assertThat(limit.reserving(server::state, submit(wide), CompletableFuture::completedFuture))
                .isCompletedExceptionally();
        first.completeExceptionally(new IllegalStateException("no quorum"));
        assertThat(limit.reserving(server::state, submit(wide), CompletableFuture::completedFuture))
                .isCompleted();
    }

    @Test
    void countsTextAsTheHeapHoldsIt() {
        assertThat(sizeWithArguments(List.of("x".repeat(100_000)))).isBetween(100_000L, 110_000L);
        assertThat(sizeWithArguments(List.of("x".repeat(100_000) + "€"))).isGreaterThan(200_000);
        assertThat(sizeWithArguments(Collections.nCopies(1_000, "x"))).isGreaterThan(48_000);
    }

    private static long sizeWithArguments(List<String> arguments) {
        Job.Builder job = LoneServer.job("one", 1, 100).toBuilder();
        job.getSpecBuilder().getGroupsBuilder(0).addAllCommand(arguments);
        return HeapSize.ofSubmitted(job.build());
    }

    @Test
    void aPrincipalThatNeverAcknowledgesLeavesMemoryForOthers() {
        StateMemoryLimit memory = new StateMemoryLimit(1 << 20);
        Job job = LoneServer.job("small", 1, 100);
        Envelope careless =
                submit(job).toBuilder().setTenant("t").setPrincipal("careless").build();
        ClusterState state = server.state();
        for (int i = 0; memory.refusal(state, careless).isEmpty(); i++) {
            state = state.apply(new Change.OutcomePut(RequestOutcome.newBuilder()
                    .setKey(Caller.of(careless).request("r" + i))
                    .setOutcome(Outcome.newBuilder().setJob(job))
                    .build()));
        }
        assertThat(memory.refusal(state, careless).orElseThrow()).hasMessageContaining("outcomes of careless");
        assertThat(state.heapBytes()).isBetween(500_000L, 550_000L);
        assertThat(memory.refusal(
                        state, careless.toBuilder().setPrincipal("colleague").build()))
                .isEmpty();
        assertThat(memory.refusal(
                        state,
                        careless.toBuilder()
                                .setCancelJob(CancelJob.getDefaultInstance())
                                .build()))
                .isEmpty();
    }
}
