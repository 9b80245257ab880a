package io.surestate.server.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.ReconcileJobs;
import io.surestate.server.fixture.LoneServer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PlannerTest {
    private final LoneServer server = LoneServer.leading();
    private final Queue<Runnable> worker = new ArrayDeque<>();
    private final Planner planner = new Planner("Test", server.core().controllerContext(), worker::add);
    private final List<Object> outcomes = new ArrayList<>();

    private void run(Supplier<String> work) {
        planner.plan(work, outcomes::add, outcomes::add);
        worker.remove().run();
        server.settle();
    }

    private static String crash() {
        throw new IllegalStateException("injected");
    }

    @Test
    void theResultComesBackOnTheLeaderLoop() {
        planner.plan(() -> "plan", outcomes::add);
        worker.remove().run();
        assertThat(outcomes).isEmpty();
        assertThat(planner.isReady()).isFalse();
        assertThatThrownBy(() -> planner.plan(() -> "second", outcomes::add)).hasMessageContaining("busy");

        server.settle();

        assertThat(outcomes).containsExactly("plan");
        assertThat(planner.isReady()).isTrue();
    }

    @Test
    void workOfAnEarlierTermNeitherHoldsUpNorEndsARunOfTheNextOne() {
        planner.plan(() -> "old", outcomes::add);
        server.log().lead(2);
        server.settle();
        assertThat(planner.isReady()).isTrue();
        planner.plan(() -> "new", outcomes::add);

        worker.remove().run();
        server.settle();
        assertThat(planner.isBusy()).isTrue();

        worker.remove().run();
        server.settle();
        assertThat(outcomes).containsExactly("new");
    }

    @Test
    void bugsAreCountedAndTheServerLives() {
        run(PlannerTest::crash);
        run(() -> {
            throw new StackOverflowError();
        });
        run(() -> {
            throw new AssertionError();
        });

        assertThat(outcomes)
                .hasExactlyElementsOfTypes(IllegalStateException.class, StackOverflowError.class, AssertionError.class);
        assertThat(planner.failures()).isEqualTo(3);
        assertThat(server.faults()).isEmpty();
    }

    @Test
    void theBackoffDoublesUpToItsLimitUntilARunSucceeds() {
        for (long millis : new long[] {100, 200, 400, 800, 1_600, 3_200, 6_400, 10_000, 10_000}) {
            run(PlannerTest::crash);
            assertBacksOffFor(millis);
        }
        run(() -> "plan");
        run(PlannerTest::crash);
        assertBacksOffFor(100);
    }

    private void assertBacksOffFor(long millis) {
        server.pass(millis - 1);
        assertThat(planner.isReady()).isFalse();
        server.pass(1);
        assertThat(planner.isReady()).isTrue();
    }

    @Test
    void aLackOfMemoryIsFatal() {
        Error error = new OutOfMemoryError("injected");

        run(() -> {
            throw error;
        });

        assertThat(server.faults()).containsExactly(error);
        assertThat(outcomes).isEmpty();
    }

    @Test
    void theWorkersTimeCountsForItsController() {
        server.core().controllers().add(new Controller() {
            @Override
            public String name() {
                return planner.name();
            }

            @Override
            public Optional<Planner> planner() {
                return Optional.of(planner);
            }

            @Override
            public void begin(long term) {}

            @Override
            public void poll() {}

            @Override
            public void end() {}
        });

        run(() -> {
            server.pass(3);
            return "plan";
        });
        planner.betweenRuns(() -> server.pass(4));
        worker.remove().run();

        assertThat(planner.busyNanos()).isEqualTo(7_000_000);
        assertThat(server.core().controllers().busyNanos().get("Test").getAsLong())
                .isZero();
    }

    /** The real loop makes that fatal. A controller whose bug were swallowed would wait for its answer for ever. */
    @Test
    void aBugInTheAnswerToAProposalReachesTheLeaderLoop() {
        server.core()
                .controllerContext()
                .proposals()
                .propose(
                        Envelope.newBuilder().setReconcileJobs(ReconcileJobs.getDefaultInstance()),
                        (outcome, failure) -> crash());

        assertThatThrownBy(server::settle).hasMessage("injected");
    }
}
