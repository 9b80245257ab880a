package io.surestate.operator;

import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.PageRequest;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.client.ClusterClient;
import io.surestate.client.SurestateException;
import io.surestate.manifest.dialect.ManifestReader;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Submits held jobs all the time, and remembers those that were acknowledged. */
final class WriteLoad implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ClusterClient client;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private int sent;

    WriteLoad(ClusterClient client) {
        this.client = client;
        thread.scheduleWithFixedDelay(this::write, 0, 500, TimeUnit.MILLISECONDS);
    }

    int count() {
        return acknowledged.size();
    }

    /** The acknowledged jobs that a cluster does not have. */
    Set<String> lost() {
        Set<String> lost = new HashSet<>(acknowledged);
        client.call(
                        JobsGrpc.getListJobsMethod(),
                        ListJobsRequest.newBuilder()
                                .setPage(PageRequest.newBuilder().setSize(5_000))
                                .build(),
                        TIMEOUT)
                .getJobsList()
                .forEach(job -> lost.remove(job.getName()));
        return lost;
    }

    private void write() {
        String name = "write-" + sent++;
        var job = new ManifestReader().readJob("load", "{name: " + name + ", command: [sleep, '1'], held: true}");
        try {
            client.call(
                    JobsGrpc.getSubmitJobMethod(),
                    SubmitJobRequest.newBuilder()
                            .setJob(job)
                            .setAllowFuture(true)
                            .build(),
                    TIMEOUT);
            acknowledged.add(name);
        } catch (SurestateException unacknowledged) {
            System.err.println(name + ": " + unacknowledged.getMessage());
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
