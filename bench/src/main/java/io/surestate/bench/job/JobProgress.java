package io.surestate.bench.job;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.WatchEvent;
import io.surestate.bench.harness.StallTimeout;
import io.surestate.client.ClusterPicture;
import io.surestate.client.ViewListener;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tracks which jobs of a run have been allocated and finished. Thread-safe. */
final class JobProgress implements ViewListener {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
    private static final int NAMES_SHOWN = 5;

    private final String prefix;
    private final int jobs;
    private final UnaryOperator<String> phaseNow;
    private final StallTimeout limit;
    private final Map<String, String> namesByUid = new ConcurrentHashMap<>();
    private final Set<String> allocated = ConcurrentHashMap.newKeySet();
    private final Set<String> finished = ConcurrentHashMap.newKeySet();

    /** @param phaseNow asks the cluster for the phase of a job, by name */
    JobProgress(String prefix, int jobs, UnaryOperator<String> phaseNow, StallTimeout limit) {
        this.prefix = prefix;
        this.jobs = jobs;
        this.phaseNow = phaseNow;
        this.limit = limit;
    }

    /** Name of a job of this run, from 0 on. */
    String name(int number) {
        return prefix + "-" + number;
    }

    @Override
    public void changed(ClusterPicture now, List<WatchEvent> events) {
        events.forEach(this::take);
    }

    void take(WatchEvent event) {
        if (event.hasJob() && event.getJob().getName().startsWith(prefix + "-")) {
            Job job = event.getJob();
            namesByUid.put(job.getUid(), job.getName());
            JobPhase phase = job.getStatus().getPhase();
            if (phase == JobPhase.JOB_PHASE_SUCCEEDED || phase == JobPhase.JOB_PHASE_RUNNING) {
                allocated.add(job.getName());
            }
        } else if (event.hasJobRemoved() && namesByUid.containsKey(event.getJobRemoved())) {
            finished.add(namesByUid.get(event.getJobRemoved()));
        }
    }

    void awaitAllocated() throws InterruptedException {
        await("without an allocation", allocated);
    }

    void awaitFinished() throws InterruptedException {
        await("not finished", finished);
    }

    private void await(String lacking, Set<String> seen) throws InterruptedException {
        limit.awaitNone(() -> jobs - seen.size(), POLL_INTERVAL, () -> missing(lacking, seen));
    }

    private String missing(String lacking, Set<String> seen) {
        List<String> missing = IntStream.range(0, jobs)
                .mapToObj(this::name)
                .filter(name -> !seen.contains(name))
                .toList();
        String shown = missing.stream()
                .limit(NAMES_SHOWN)
                .map(name -> name + " (" + phaseNow.apply(name) + ")")
                .collect(Collectors.joining(", "));
        String more = missing.size() > NAMES_SHOWN ? " and " + (missing.size() - NAMES_SHOWN) + " more" : "";
        return missing.size() + " of " + jobs + " jobs " + lacking + ": " + shown + more;
    }
}
