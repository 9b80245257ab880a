package io.surestate.testkit.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.client.SurestateException;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs with large environments, more of them than the heap of the servers has room for. */
@Tag("replication")
class LargeJobsTest {
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final List<String> SERVERS = List.of("s1", "s2", "s3");
    private static final int CALLERS = 8;
    private static final String ENVIRONMENT = "x".repeat(200_000);

    @TempDir
    private Path directory;

    private final AtomicInteger submitted = new AtomicInteger();
    /** Uids by name. */
    private final Map<String, String> accepted = new ConcurrentHashMap<>();

    @Test
    void jobsBeyondTheMemoryAreRefusedAndTheOthersSurviveARestart() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, SERVERS.size());
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = new Api(layout.endpoints(), layout.admin(), SOON)) {
            assertThat(submitUntilRefused(api))
                    .allMatch(refused ->
                            refused.outcomeUnknown() || refused.code() == ErrorCode.ERROR_CODE_RESOURCE_EXHAUSTED)
                    .anyMatch(refused -> refused.detail().getMessage().startsWith("server memory: "));
            assertThat(accepted).hasSizeGreaterThan(300);
            assertAllServersRun(cluster);

            for (int server = 0; server < SERVERS.size(); server++) {
                cluster.killServer(server);
            }
            for (int server = 0; server < SERVERS.size(); server++) {
                cluster.restartServer(server);
            }
            Map<String, String> found = new TreeMap<>();
            await().atMost(SOON).ignoreExceptions().until(() -> {
                accepted.keySet().stream()
                        .filter(name -> !found.containsKey(name))
                        .forEach(name -> found.put(name, api.job(name).getJob().getUid()));
                return true;
            });
            assertThat(found).isEqualTo(accepted);
            assertAllServersRun(cluster);
        }
    }

    private static void assertAllServersRun(ProcessCluster cluster) {
        assertThat(SERVERS).allMatch(server -> cluster.process(server).isAlive());
    }

    /** What each of the callers was refused with. */
    private List<SurestateException> submitUntilRefused(Api api) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
        try {
            List<Future<SurestateException>> callers = new ArrayList<>();
            for (int caller = 0; caller < CALLERS; caller++) {
                callers.add(threads.submit(() -> refusalOfNext(api)));
            }
            List<SurestateException> refusals = new ArrayList<>();
            for (Future<SurestateException> caller : callers) {
                refusals.add(caller.get());
            }
            return refusals;
        } finally {
            threads.shutdownNow();
        }
    }

    private SurestateException refusalOfNext(Api api) {
        while (true) {
            Job job = Api.checkpointedJob("large-" + submitted.incrementAndGet(), 1, "true", "DATA", ENVIRONMENT);
            try {
                accepted.put(job.getName(), api.submit(job).getJob().getUid());
            } catch (SurestateException refused) {
                return refused;
            }
        }
    }
}
