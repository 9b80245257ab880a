package io.surestate.server.api.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SubmitJob;
import io.surestate.server.api.Callers;
import io.surestate.server.api.LeaderCalls;
import io.surestate.server.api.Reads;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.subsystem.job.JobAdmission;
import io.surestate.statemachine.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader may prepare a mutation on its applied view only where that view cannot mislead it. */
class MutationsTest {
    private final LoneServer server = LoneServer.leading();
    private final Mutations mutations = mutationsOf(server);

    private static Mutations mutationsOf(LoneServer server) {
        return new Mutations(
                server.core().commit(),
                server.core().clock(),
                new LeaderCalls(server.log(), "s1", null),
                new Reads(server.core().applyLoop().views(), server.core().readIndex()),
                new StateMemoryLimit(1L << 30));
    }

    @Test
    void anOrdinaryMutationNeedsNoQuorumRead() throws Exception {
        server.log().confirmReads(false);

        CompletableFuture<SubmitJobResponse> reply = submit(view -> {});
        server.settle();

        assertThat(reply.join().getJob().getName()).isEqualTo("second");
    }

    @Test
    void aNewLeaderAppliesItsLogBeforeItPreparesAMutation() throws Exception {
        server.log().lead(2);
        List<Long> terms = new ArrayList<>();

        CompletableFuture<SubmitJobResponse> reply = submit(view -> terms.add(view.term()));
        server.settle();

        assertThat(reply).isCompleted();
        assertThat(terms).containsExactly(2L);
    }

    @Test
    void aRefusalIsCheckedAgainstTheEntriesThatAreNotAppliedYet() throws Exception {
        var _ = server.core().commit().submit(submission("first").build());

        CompletableFuture<SubmitJobResponse> reply = submit(MutationsTest::requireAJob);
        server.settle();

        assertThat(reply.join().getJob().getName()).isEqualTo("second");
    }

    @Test
    void aLeaderWithoutAQuorumRefusesNothingForGood() throws Exception {
        server.log().confirmReads(false);

        CompletableFuture<SubmitJobResponse> reply = submit(MutationsTest::requireAJob);

        assertThatThrownBy(reply::join)
                .cause()
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.detail().getRetryable()).isTrue());
    }

    @Test
    void nothingIsPreparedBeforeTheClusterHasItsFeatureLevel() throws Exception {
        LoneServer blank = new LoneServer();
        blank.log().lead(1);
        List<Boolean> initialised = new ArrayList<>();

        CompletableFuture<SubmitJobResponse> reply = submit(
                mutationsOf(blank),
                List.of(),
                view -> initialised.add(view.state().initialised()));
        blank.settle();

        assertThat(reply).isDone();
        assertThat(initialised).doesNotContain(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRetryIsRecognizedAfterTheKeyHasChanged(boolean firstIsApplied) throws Exception {
        CompletableFuture<SubmitJobResponse> first = submit(mutations, List.of("old"), view -> {});
        if (firstIsApplied) {
            server.settle();
        }
        CompletableFuture<SubmitJobResponse> retry = submit(mutations, List.of("new", "old"), view -> {});
        CompletableFuture<SubmitJobResponse> other = submit(mutations, List.of("other new", "other old"), view -> {});
        server.settle();

        assertThat(retry.join().getJob().getUid())
                .isEqualTo(first.join().getJob().getUid());
        assertThat(server.state().jobs()).hasSize(1);
        assertThatThrownBy(other::join).hasMessageContaining("another body");
    }

    private static void requireAJob(StateView view) {
        if (view.state().jobs().stream().findAny().isEmpty()) {
            throw Refused.of(ErrorCode.ERROR_CODE_NOT_FOUND, "job: first");
        }
    }

    private CompletableFuture<SubmitJobResponse> submit(Consumer<StateView> lookUp) throws Exception {
        return submit(mutations, List.of(), lookUp);
    }

    private static CompletableFuture<SubmitJobResponse> submit(
            Mutations mutations, List<String> fingerprints, Consumer<StateView> lookUp) throws Exception {
        SubmitJobRequest request = SubmitJobRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setRequestId("request"))
                .build();
        return Callers.with(Context.ROOT, Callers.ANONYMOUS)
                .call(() -> mutations.submit(JobsGrpc.getSubmitJobMethod(), request, view -> true, view -> {
                    lookUp.accept(view);
                    return new Mutations.Mutation<>(
                                    JobsGrpc.getSubmitJobMethod(),
                                    request,
                                    "default",
                                    submission("second"),
                                    done -> SubmitJobResponse.newBuilder()
                                            .setJob(done.outcome().getJob())
                                            .build())
                            .withFingerprints(fingerprints.stream()
                                    .map(ByteString::copyFromUtf8)
                                    .toList());
                }));
    }

    private static Envelope.Builder submission(String name) {
        return Envelope.newBuilder()
                .setSubmitJob(SubmitJob.newBuilder()
                        .setJob(JobAdmission.admit(LoneServer.job(name, 1, 1_000), "default", "anonymous")));
    }
}
