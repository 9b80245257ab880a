package io.surestate.server.subsystem.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.MethodDescriptor;
import io.surestate.api.v1.AgentsGrpc;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.PeersGrpc;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerRole;
import io.surestate.server.api.LevelGuard;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.LoneServer;
import io.surestate.statemachine.decision.FeatureLevels;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LevelRaiseTest {
    private static final int OLD = 8;

    private final LoneServer server = LoneServer.leading(OLD);

    /** Each word is the newest level of a server, or {@code -} for one that does not answer. */
    private void answer(String levels) {
        server.voters(Stream.of(levels.split(" "))
                .map(level -> level.equals("-")
                        ? Server.newBuilder().setRole(ServerRole.SERVER_ROLE_UNREACHABLE)
                        : Server.newBuilder().setNewestFeatureLevel(Integer.parseInt(level)))
                .map(Server.Builder::build)
                .toArray(Server[]::new));
    }

    private boolean runsControllers() {
        return server.core().controllerContext().proposals().term() == 2;
    }

    private Optional<ErrorCode> refusal(MethodDescriptor<?, ?> method) {
        return LevelGuard.refusal(server.core().applyLoop().views().newest(), method)
                .map(Refused::detail)
                .map(detail -> detail.getCode());
    }

    @ParameterizedTest
    @CsvSource({
        "99, true",
        "99 99 99, true",
        "99 99 -, true",
        "99 99 12, false",
        "99 99 0, false",
        "99 - -, false",
        "99 99 - -, false",
        "99 99 99 - -, true"
    })
    void aNewLeaderRaisesTheLevelWithAMajorityUnlessAnOlderServerAnswers(String levels, boolean raises) {
        answer(levels);
        server.log().lead(2);
        server.advance(5_000);

        assertThat(server.state().meta().getFeatureLevel()).isEqualTo(raises ? FeatureLevels.OLDEST_SERVED : OLD);
        assertThat(runsControllers()).isEqualTo(raises);
    }

    @Test
    void theRaiseIsTheFirstEntryAfterTheLastOlderServerIsGone() {
        answer("99 99 8");
        server.log().lead(2);
        server.settle();
        long revision = server.state().revision();
        server.advance(120_000);
        assertThat(server.state().revision()).isEqualTo(revision);

        answer("99 99 -");
        server.advance(2_000);
        assertThat(server.state().meta().getFeatureLevel()).isEqualTo(FeatureLevels.OLDEST_SERVED);
    }

    @Test
    void aLevelThatIsServedStaysUntilAnOperatorRaisesIt() {
        LoneServer served = LoneServer.leading(FeatureLevels.OLDEST_SERVED);
        served.voters(Server.newBuilder().setNewestFeatureLevel(99).build());
        served.log().lead(2);
        served.advance(5_000);

        assertThat(served.state().meta().getFeatureLevel()).isEqualTo(FeatureLevels.OLDEST_SERVED);
    }

    @Test
    void untilTheRaiseOnlyStatusAndPeersAreAnswered() {
        assertThat(refusal(JobsGrpc.getListJobsMethod())).contains(ErrorCode.ERROR_CODE_UNAVAILABLE);
        assertThat(refusal(AgentsGrpc.getConnectMethod())).contains(ErrorCode.ERROR_CODE_UNAVAILABLE);
        assertThat(refusal(ClusterGrpc.getListServersMethod())).isEmpty();
        assertThat(refusal(ClusterGrpc.getRaiseFeatureLevelMethod())).isEmpty();
        assertThat(refusal(PeersGrpc.getGetReadIndexMethod())).isEmpty();

        answer("99");
        server.log().lead(2);
        server.settle();
        assertThat(refusal(JobsGrpc.getListJobsMethod())).isEmpty();
    }
}
