package io.surestate.server.transport.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Replies;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.log.ProposalFailedException;
import io.surestate.server.subsystem.job.JobRoutes;
import io.surestate.server.transport.http.HttpAccess;
import io.surestate.server.transport.http.HttpEndpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What callers hear over gRPC and HTTP when a submission fails at a point where it may have been committed. */
class UnknownOutcomeTest {
    private volatile BiConsumer<SubmitJobRequest, StreamObserver<SubmitJobResponse>> service;

    private final JobsGrpc.JobsImplBase jobs = new JobsGrpc.JobsImplBase() {
        @Override
        public void submitJob(SubmitJobRequest request, StreamObserver<SubmitJobResponse> caller) {
            service.accept(request, caller);
        }
    };

    private final HttpEndpoint endpoint = new HttpEndpoint(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            new HttpEndpoint.Monitoring(() -> "", () -> "", () -> ""),
            () -> CompletableFuture.completedFuture(null),
            Optional.empty(),
            HttpAccess.OPEN,
            new RestApi(List.of(jobs.bindService()), JobRoutes.all(), Runnable::run, 1 << 24, false));

    UnknownOutcomeTest() {
        endpoint.start();
    }

    @AfterEach
    void close() {
        endpoint.close();
    }

    static Stream<Throwable> failuresWithoutAVerdict() {
        return Stream.of(
                // What gRPC tells a follower whose connection to the leader closes.
                Status.UNKNOWN.withDescription("channel closed").asRuntimeException(),
                Status.INTERNAL.withDescription("RST_STREAM").asRuntimeException(),
                Status.RESOURCE_EXHAUSTED
                        .withDescription("reply exceeds maximum size")
                        .asRuntimeException(),
                Status.UNAVAILABLE.asRuntimeException(),
                ProposalFailedException.unknown("stepped down"),
                new TimeoutException(),
                Refused.outcomeUnknown("commit: not confirmed"),
                Refused.outcomeUnknown("said by a leader of 0.2.0").toGrpc(),
                new IllegalStateException("a bug in building the reply"));
    }

    private void failWith(Throwable failure) {
        service = (request, caller) -> Replies.mutation(request, caller, () -> CompletableFuture.failedFuture(failure));
    }

    private ErrorDetail overGrpc() {
        CompletableFuture<Throwable> failed = new CompletableFuture<>();
        service.accept(
                SubmitJobRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setRequestId("r1"))
                        .build(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(SubmitJobResponse reply) {}

                    @Override
                    public void onError(Throwable failure) {
                        failed.complete(failure);
                    }

                    @Override
                    public void onCompleted() {
                        failed.cancel(false);
                    }
                });
        Throwable failure = failed.join();
        return Refused.detailOf(
                Status.fromThrowable(failure),
                Objects.requireNonNullElseGet(Status.trailersFromThrowable(failure), Metadata::new));
    }

    private JsonNode overHttp() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + endpoint.port() + "/v1/jobs"))
                .header("Idempotency-Key", "r1")
                .POST(HttpRequest.BodyPublishers.ofString("{\"name\": \"a\", \"command\": \"true\"}"))
                .build();
        return new ObjectMapper()
                .readTree(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body());
    }

    private void assertUnknownOverHttp() throws Exception {
        JsonNode problem = overHttp();
        assertThat(List.of("status", "outcomeUnknown", "retryable", "requestId"))
                .map(field -> problem.path(field).asText())
                .containsExactly("503", "true", "true", "r1");
    }

    @ParameterizedTest
    @MethodSource("failuresWithoutAVerdict")
    void theOutcomeIsUnknownAndTheRequestCanBeRepeated(Throwable failure) throws Exception {
        failWith(failure);
        assertThat(overGrpc())
                .extracting(ErrorDetail::getOutcomeUnknown, ErrorDetail::getRetryable, ErrorDetail::getRequestId)
                .containsExactly(true, true, "r1");
        assertUnknownOverHttp();
    }

    @Test
    void soItIsOverHttpIfTheCallEndsWithoutAnyDetail() throws Exception {
        service = (request, caller) -> caller.onError(Status.UNKNOWN.asRuntimeException());
        assertUnknownOverHttp();
    }

    @Test
    void aVerdictOrAFailureBeforeTheProposalLeavesNoDoubt() throws Exception {
        for (Throwable verdict : List.of(
                Problems.invalid("no"),
                Problems.invalid("no").toGrpc(),
                ProposalFailedException.rejected("not ready"))) {
            failWith(verdict);
            assertThat(overGrpc().getOutcomeUnknown()).isFalse();
            assertThat(overHttp().path("outcomeUnknown").asBoolean()).isFalse();
        }
    }
}
