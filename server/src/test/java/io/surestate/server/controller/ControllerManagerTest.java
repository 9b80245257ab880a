package io.surestate.server.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.server.fixture.LoneLog;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import io.surestate.server.replication.commit.GroupCommit;
import io.surestate.server.replication.log.Leadership;
import io.surestate.server.replication.log.ProposalFailedException;
import io.surestate.server.replication.log.ReadIndexRounds;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.store.InMemoryStateStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ControllerManagerTest {
    private final List<String> reported = new ArrayList<>();
    private final List<Throwable> faults = new ArrayList<>();
    private final List<CompletableFuture<Long>> barriers = new ArrayList<>();
    private final ControllerManager controllers = controllers(new Told("a", false), new Told("b", false));

    private ControllerManager controllers(Controller... all) {
        Views views = new Views(StateEngine.open(new InMemoryStateStore()).view());
        ClusterClock clock = new ClusterClock(() -> 0, () -> 0);
        LoneLog log = new LoneLog(new LoneServer().core().applyLoop());
        ReadIndexRounds rounds = new ReadIndexRounds(() -> {
            CompletableFuture<Long> barrier = new CompletableFuture<>();
            barriers.add(barrier);
            return barrier;
        });
        Proposals proposals = new Proposals(
                new GroupCommit(log, clock, ClusterMeta.newBuilder().setClusterId("c")::build, Long.MAX_VALUE),
                Runnable::run);
        return new ControllerManager(
                new ControllerContext(views, clock, proposals, rounds, () -> 1, Runnable::run, () -> 0, faults::add),
                CompletableFuture::new,
                List.of(all));
    }

    private final class Told implements Controller {
        private final String name;
        private final boolean fails;

        Told(String name, boolean fails) {
            this.name = name;
            this.fails = fails;
        }

        @Override
        public void begin(long term) {
            reported.add("begin " + name + " " + term);
            if (fails) {
                throw new IllegalStateException("cannot begin");
            }
        }

        @Override
        public void poll() {
            reported.add("poll " + name);
        }

        @Override
        public void end() {
            reported.add("end " + name);
        }
    }

    private void barrierPasses(int number) {
        barriers.get(number).complete(0L);
    }

    @Test
    void dutiesBeginAfterTheBarrierAndNotBefore() {
        controllers.leadershipChanged(Leadership.leader(2, "s1", false));
        assertThat(barriers).isEmpty();
        controllers.leadershipChanged(Leadership.leader(2, "s1", true));
        controllers.poll();
        assertThat(reported).isEmpty();
        barrierPasses(0);
        assertThat(reported).containsExactly("begin a 2", "begin b 2");
    }

    @Test
    void theyEndInReverseOrder() {
        controllers.leadershipChanged(Leadership.leader(2, "s1", true));
        barrierPasses(0);
        reported.clear();
        controllers.leadershipChanged(Leadership.follower(3, Optional.of("s2")));
        assertThat(reported).containsExactly("end b", "end a");
        controllers.poll();
        assertThat(reported).hasSize(2);
    }

    @Test
    void aBarrierOfATermThatIsOverBeginsNothing() {
        controllers.leadershipChanged(Leadership.leader(2, "s1", true));
        controllers.leadershipChanged(Leadership.follower(3, Optional.of("s2")));
        barrierPasses(0);
        assertThat(reported).isEmpty();
    }

    @Test
    void aBarrierThatCouldNotBeConfirmedIsTriedAgainAtTheNextPoll() {
        controllers.leadershipChanged(Leadership.leader(2, "s1", true));
        barriers.get(0).completeExceptionally(ProposalFailedException.rejected("no majority"));
        assertThat(reported).isEmpty();
        controllers.poll();
        barrierPasses(1);
        assertThat(reported).containsExactly("begin a 2", "begin b 2");
    }

    @Test
    void leadingAgainInALaterTermStartsFromScratch() {
        controllers.leadershipChanged(Leadership.leader(2, "s1", true));
        barrierPasses(0);
        reported.clear();
        controllers.leadershipChanged(Leadership.leader(4, "s1", true));
        barrierPasses(1);
        assertThat(reported).containsExactly("end b", "end a", "begin a 4", "begin b 4");
    }

    @Test
    void newsOfAnEarlierTermIsIgnored() {
        controllers.leadershipChanged(Leadership.leader(5, "s1", true));
        barrierPasses(0);
        reported.clear();
        controllers.leadershipChanged(Leadership.follower(4, Optional.of("s2")));
        assertThat(reported).isEmpty();
    }

    @Test
    void aDutyThatCannotBeginIsAFaultAndWhatBeganEnds() {
        ControllerManager failing = controllers(new Told("a", false), new Told("b", true), new Told("c", false));
        failing.leadershipChanged(Leadership.leader(2, "s1", true));
        barrierPasses(0);
        assertThat(reported).containsExactly("begin a 2", "begin b 2", "end b", "end a");
        assertThat(faults).singleElement().isInstanceOf(IllegalStateException.class);
    }
}
