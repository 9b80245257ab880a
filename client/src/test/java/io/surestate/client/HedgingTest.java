package io.surestate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.limits.ClientLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.api.v1.SubmitJobResponse;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The timeout is so long that a call which waited for it would fail the test by its own time limit. */
@Timeout(120)
@Tag("slow")
class HedgingTest {
    private static final Duration HOURS = Duration.ofHours(3);

    private final FakeServer first = new FakeServer();
    private final FakeServer second = new FakeServer();
    private final FakeServer third = new FakeServer();
    private final ClusterClient client =
            new ClusterClient(List.of(first.endpoint(), second.endpoint(), third.endpoint()), new Random(1));

    @AfterEach
    void stop() {
        client.close();
        List.of(first, second, third).forEach(FakeServer::close);
    }

    private SubmitJobResponse submit(String id, String name, Duration timeout) {
        SubmitJobRequest request = SubmitJobRequest.newBuilder()
                .setHeader(RequestHeader.newBuilder().setRequestId(id))
                .setJob(Job.newBuilder().setName(name))
                .build();
        return client.call(JobsGrpc.getSubmitJobMethod(), request, timeout);
    }

    @Test
    void silentServersCostOneCallAMomentAndLaterCallsNothing() {
        first.silent = true;
        second.silent = true;

        assertThat(submit("r1", "j", HOURS).getRevision()).isEqualTo(7);

        assertThat(third.submitted).containsExactly("r1");
        assertThat(client.endpoints().current()).isEqualTo(third.endpoint());
    }

    @Test
    void theOthersAreAskedAgainWhileTheyElectALeader() {
        first.silent = true;
        for (int refusal = 0; refusal < 3; refusal++) {
            second.refusals.add(FakeServer.refusal(ErrorCode.ERROR_CODE_UNAVAILABLE));
            third.refusals.add(FakeServer.refusal(ErrorCode.ERROR_CODE_UNAVAILABLE));
        }

        assertThat(submit("r1", "j", HOURS).getRevision()).isEqualTo(7);
        assertThat(first.submitted).containsExactly("r1");
    }

    @Test
    void aRefusalThatTheLogHasDecidedEndsTheCall() {
        first.silent = true;
        List.of(second, third)
                .forEach(server ->
                        server.refusals.add(FakeServer.refusal(ErrorCode.ERROR_CODE_ALREADY_EXISTS).toBuilder()
                                .setRevision(5)
                                .build()));

        assertThatThrownBy(() -> submit("r1", "j", HOURS))
                .isInstanceOfSatisfying(
                        SurestateException.class,
                        refused -> assertThat(refused.outcomeUnknown()).isFalse());
    }

    @Test
    void aRefusalThatMayBeDueToTheFirstCopyDoesNotEndTheCall() {
        first.silent = true;
        second.refusals.add(FakeServer.refusal(ErrorCode.ERROR_CODE_ILLEGAL_STATE));

        assertThat(submit("r1", "j", Duration.ofSeconds(12)).getRevision()).isEqualTo(7);
    }

    @Test
    void aLargeRequestIsNotSentTwiceAtOnce() {
        first.silent = true;

        assertThatThrownBy(() -> submit("r1", "j".repeat(ClientLimits.HEDGED_BYTES_MAX), Duration.ofSeconds(2)))
                .isInstanceOf(SurestateException.class);
        assertThat(second.submitted).isEmpty();
        assertThat(third.submitted).isEmpty();
    }

    @Test
    void anInterruptEndsTheCall() {
        List.of(first, second, third).forEach(server -> server.silent = true);
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> submit("r1", "j", HOURS)).isInstanceOf(SurestateException.class);
        assertThat(Thread.interrupted()).isTrue();
    }
}
