package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.driver.Tasks;
import io.surestate.agent.launch.StopGrace;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TaskState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What real processes can do between SIGTERM and SIGKILL. The node's own grace is 300 ms. */
@Tag("slow")
class StopGraceTest {
    private static final long HOUR = 3_600_000;
    private static final String SAVE = "sh -c \"echo saving; until test -e $GO; do sleep 0.05; done; echo saved\"";

    @TempDir
    Path root;

    private RealDriver real;

    @BeforeEach
    void open() {
        real = new RealDriver(root);
    }

    @AfterEach
    void close() {
        real.close();
    }

    private void stopWhileSaving(String script) {
        real.driver()
                .start(Tasks.withEnv(
                                Tasks.shell(1, script), "GO", root.resolve("go").toString())
                        .toBuilder()
                        .setGraceMillis(HOUR)
                        .build());
        real.await(driver -> real.output("a-1", "stdout").contains("ready"));
        real.driver().stop("a-1", HOUR);
        real.await(driver -> real.output("a-1", "stdout").contains("saving"));
    }

    private void assertSavesHalfAnHourLater() throws IOException {
        AtomicInteger polls = new AtomicInteger();
        RealProcesses.await("several scans", () -> {
            real.driver().poll(RealProcesses.nowMillis() + HOUR / 2);
            return polls.incrementAndGet() == 20;
        });
        Files.createFile(root.resolve("go"));
        real.awaitState("a-1", TaskState.TASK_STATE_CANCELLED);
        assertThat(real.output("a-1", "stdout")).endsWith("saved\n");
    }

    private static String handler() {
        return "trap '" + SAVE + "; exit' TERM; echo ready; while :; do sleep 0.05; done";
    }

    @Test
    void aHandlerAndTheProgramsThatItStartsHaveTheWholeGrace() throws IOException {
        stopWhileSaving(handler());
        assertSavesHalfAnHourLater();
    }

    @Test
    void aChildKeepsTheGraceWhenItsParentEndsAtTheSignal() throws IOException {
        stopWhileSaving("(" + handler() + ") & wait");
        assertSavesHalfAnHourLater();
    }

    @Test
    void anExpiredLeaseEndsTheGrace() {
        stopWhileSaving(handler());
        real.driver().fence("a-1");
        real.awaitState("a-1", TaskState.TASK_STATE_LOST);
    }

    @Test
    void aLaterStopCanShortenTheGrace() {
        stopWhileSaving(handler());
        real.driver().stop("a-1", 0);
        real.awaitState("a-1", TaskState.TASK_STATE_CANCELLED);
        assertThat(real.output("a-1", "stdout")).doesNotContain("saved");
    }

    @Test
    void aRestartedAgentKeepsTheGraceOfAStop() throws IOException {
        stopWhileSaving(
                "(trap '' TERM; echo ready; while kill -0 $$; do sleep 0.05; done; " + SAVE + ") 2>/dev/null & wait");
        real.restart("two");
        real.driver().poll(RealProcesses.nowMillis());
        assertSavesHalfAnHourLater();
    }

    @ParameterizedTest
    @CsvSource({"5000,false,20000", "30000,false,30000", "2000,true,2000", "90000,true,60000"})
    void theNodeExtendsOnlyDefaultsAndLimitsAll(long sent, boolean explicit, long expected) {
        DesiredTask task = DesiredTask.newBuilder()
                .setGraceMillis(sent)
                .setGraceExplicit(explicit)
                .build();

        assertThat(new StopGrace(20_000, 60_000).millisFor(task)).isEqualTo(expected);
    }
}
