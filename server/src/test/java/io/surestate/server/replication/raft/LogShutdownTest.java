package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.server.replication.log.Voter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.AutoCloseableLock;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.NetUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests hold the log's read lock, which stops Ratis just before it closes the log. */
class LogShutdownTest {
    private static final Duration SOON = Duration.ofMinutes(1);
    private static final String SELF = "closing";

    @TempDir
    private Path directory;

    private RaftServer server;
    private RaftGroupId group;
    private RaftLogBase log;

    @BeforeEach
    void start() throws IOException {
        Voter self = new Voter(SELF, "127.0.0.1:" + NetUtils.getFreePort(), "");
        RaftSettings settings = new RaftSettings(
                SELF, "shutdown", List.of(self), false, directory, Duration.ofSeconds(1), 100, 1 << 20);
        group = settings.groupId();
        server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(SELF))
                .setGroup(RaftGroup.valueOf(group, RatisMembers.toPeer(self)))
                .setStateMachine(new BaseStateMachine())
                .setProperties(settings.toProperties())
                .build();
        server.start();
        RaftServer.Division division = server.getDivision(group);
        await().atMost(SOON).until(() -> division.getInfo().isLeaderReady());
        log = (RaftLogBase) division.getRaftLog();
    }

    @AfterEach
    void awaitClosed() {
        await().atMost(SOON).until(() -> server.getLifeCycleState() == LifeCycle.State.CLOSED && !log.isOpened());
    }

    @Test
    void stopsCacheEvictionBeforeRatisTakesTheWriteLock() {
        assertThat(isEvictionRunning()).isTrue();
        AutoCloseableLock lock = log.readLock();
        CompletableFuture<Boolean> closed = CompletableFuture.supplyAsync(() -> LogShutdown.close(server, group, SOON));
        try (lock) {
            await().atMost(SOON).until(() -> server.getLifeCycleState() != LifeCycle.State.RUNNING);

            assertThat(isEvictionRunning()).isFalse();
        }
        assertThat(closed.join()).isTrue();
    }

    @Test
    void abandonsACloseThatHangs() {
        AutoCloseableLock lock = log.readLock();
        try (lock) {
            assertThat(LogShutdown.close(server, group, Duration.ofMillis(500))).isFalse();
        }
    }

    private static boolean isEvictionRunning() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().matches(SELF + "@.*-cacheEviction.*"));
    }
}
