package io.surestate.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.log.v1.Outcome;
import io.surestate.server.replication.log.Leadership;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.store.InMemoryStateStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StartLogTest {
    private final List<String> lines = new ArrayList<>();
    private long now;
    private final StartLog log = new StartLog(lines::add, () -> now += 100);

    private static StateEngine open() {
        return StateEngine.open(new InMemoryStateStore());
    }

    private static List<AppliedEntry> entry(int commands) {
        return List.of(new AppliedEntry(1, 0, Collections.nCopies(commands, Outcome.getDefaultInstance()), List.of()));
    }

    @Test
    void aStartEndsWithTheFirstEntryOfTheLeadersTermAndIsLoggedOnce() {
        log.loading(StartLogTest::open).close();
        log.leadershipChanged(Leadership.follower(5, Optional.of("s2")));
        log.applied(entry(3), 4);
        log.listening();
        assertThat(lines).noneMatch(line -> line.contains("replay"));

        log.applied(entry(0), 5);
        log.loading(StartLogTest::open).close();
        log.leadershipChanged(Leadership.follower(6, Optional.of("s3")));
        log.applied(entry(1), 6);

        assertThat(lines)
                .containsExactly(
                        "Start phase ended: phase=verify millis=100",
                        "Start phase ended: phase=load millis=100 revision=0 jobs=0 tasks=0 outcomes=0",
                        "Start phase ended: phase=listen millis=100",
                        "Start phase ended: phase=election millis=100",
                        "Start phase ended: phase=replay millis=100 entries=2 commands=3",
                        "Server started: millis=500");
    }
}
