package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real gangs go back from a damaged checkpoint, and a job that must not start twice meets a drain. */
@Tag("agent")
class RerunProcessTest {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, cluster -> cluster.startAgent("n1", "0", "1Gi"));

    @TempDir
    Path home;

    private InProcessSsctl ssctl() {
        return new InProcessSsctl(
                home, Map.of("SSCTL_SERVER", CLUSTER.layout().endpoint(0).toString()));
    }

    private void awaitOutput(String command, String pattern) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(ssctl().succeed(command)).containsPattern(pattern));
    }

    /** The first run publishes three steps, and then runs the given command. No later run can read step 3. */
    private void train(String name, int attempts, int rollBackAfter, String last) throws IOException {
        ssctl().succeed("job submit -f "
                + Files.writeString(home.resolve("job.yaml"), """
                name: %s
                count: 2
                resources: {cpu: 100m, memory: 32Mi}
                retry: {maxAttempts: %d, backoff: 100ms}
                checkpoint: {interval: 1s, rollBackAfter: %d}
                command: |
                  cd $SURESTATE_CHECKPOINT_DIR
                  case $SURESTATE_CHECKPOINT in
                    '') touch 1 2 3; until [ -e %s ]; do sleep 0.1; done; %s; exit 1;;
                    */3) exit 1;;
                    *) echo from $(basename $SURESTATE_CHECKPOINT) with .stale-*;;
                  esac
                """.formatted(
                                name, attempts, rollBackAfter, home.resolve("crash"), last)));
        awaitOutput("job get " + name, "Kept steps: +1, 2, 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "failed"})
    void ownerRequeuesFromAnEarlierStep(String name) throws IOException {
        train(name, 1, 0, "true");
        if (name.equals("failed")) {
            Files.createFile(home.resolve("crash"));
            assertThat(ssctl().run("job wait failed").exitCode()).isNotZero();
            assertThat(ssctl().run("job requeue " + name).err()).contains("has finished; add --finished");
        }
        assertThat(ssctl().run("job requeue --finished --from-step 9 " + name).err())
                .contains("kept: 1, 2, 3");
        ssctl().succeed("job requeue --finished --from-step 1 " + name);
        ssctl().succeed("job wait " + name);
        assertThat(ssctl().succeed("logs " + name)).contains("from 1 with .stale-2", ".stale-3");
    }

    @ParameterizedTest
    @CsvSource({"damaged, true, 1 attempt from it failed", "deleted, rm 3, it is missing"})
    void jobRollsBackByItself(String name, String last, String why) throws IOException {
        train(name, 3, 1, last);
        Files.createFile(home.resolve("crash"));
        ssctl().succeed("job wait " + name);
        assertThat(ssctl().succeed("job events " + name)).contains("to step 2; gave up step 3 because " + why);
        assertThat(ssctl().succeed("logs " + name)).contains("from 2");
    }

    @Test
    void anAnonymousJobResumesWithItsSetUpAndFewerTasks() throws IOException {
        train("first", 1, 0, "true");
        ssctl().succeed("job submit --wait --resume-from first@2 -f "
                + Files.writeString(home.resolve("next.yaml"), """
                name: next
                count: 3
                targetCount: 1
                minCount: 1
                resources: {cpu: 100m, memory: 32Mi}
                setup: {command: 'mkdir $SURESTATE_SETUP_DIR/bin; ln -s /bin/echo $SURESTATE_SETUP_DIR/bin/say'}
                command: cd $SURESTATE_CHECKPOINT_DIR/.. && say has */*
                """));
        assertThat(ssctl().succeed("logs next")).contains("has 0/2 1/2\n");
        ssctl().succeed("job cancel first");
    }

    @Test
    void drainWaitsForAJobWithNoRequeueAndItsDeadlineFailsIt() {
        ssctl().succeed("job run --name once --no-requeue --memory 32Mi -- sleep 600");
        awaitOutput("job events once", "STARTED");
        try {
            CLUSTER.api().drain("n1", 0);
            awaitOutput("node get n1", "noRequeue, so it runs to its end");
            CLUSTER.api().drain("n1", 1_000);
            awaitOutput("job events once", "FAILED .*noRequeue forbids another start");
        } finally {
            CLUSTER.api().undrain("n1");
        }
    }
}
