package io.surestate.bench.recovery;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.WatchEvent;
import io.surestate.api.v1.WatchFilter;
import io.surestate.bench.harness.BenchCluster;
import io.surestate.bench.harness.BenchmarkFailed;
import io.surestate.bench.harness.IntegerArgument;
import io.surestate.bench.harness.ReadyNodes;
import io.surestate.client.ClusterPicture;
import io.surestate.client.ClusterView;
import io.surestate.client.ViewListener;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout.Timing;
import io.surestate.testkit.cluster.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Measures gang recovery after a node failure, on three servers and real single-slot agents, one process each. The gang
 * uses all slots but one. Each trial kills a node's agent, task watchdog and task at once, and later restarts the node.
 * Prints each phase's duration as seen by a watch, with percentiles.
 */
@Command(
        name = "NodeLossTime",
        description = "Measure the time from the loss of a node until all tasks of its gang run again, by phase.")
public final class NodeLossTime implements Callable<Integer> {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long MILLIS_MAX = 600_000;
    private static final long LOSS_SECONDS_MAX = 300;
    private static final long TASK_BYTES = 900L << 20;
    private static final String JOB = "gang";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "LOSSES",
            converter = IntegerArgument.Positive.class,
            description = "Nodes to lose, one after another.")
    private int losses;

    @Parameters(
            index = "1",
            paramLabel = "LEASE_SECONDS",
            converter = IntegerArgument.Positive.class,
            description = "Lease of the nodes.")
    private int leaseSeconds;

    @Parameters(
            index = "2",
            paramLabel = "AGENTS",
            converter = IntegerArgument.Positive.class,
            description = "Agents; the gang has one task less.")
    private int agents;

    /** The consecutive phases of a recovery. */
    private enum Part {
        /** The node is suspected. */
        DETECT,
        /** The node is marked lost: its lease and the margin have expired. */
        FENCE,
        /** The tasks that are left are stopped. */
        STOP,
        /** The gang is allocated again. */
        DECIDE,
        /** All tasks run. */
        START
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (agents < 2) {
            throw new ParameterException(spec.commandLine(), "AGENTS: " + agents + " (expected: 2 or more)");
        }
        Timing timing = Timing.ofLease(Duration.ofSeconds(leaseSeconds));
        BenchCluster.run(layout -> layout.with(timing), (cluster, api, threads) -> {
            for (int agent = 0; agent < agents; agent++) {
                cluster.startAgent("n" + agent, "0-1", "1Gi");
            }
            ReadyNodes.await(api, agents);
            WatchFilter filter =
                    WatchFilter.newBuilder().setJobs(true).setNodes(true).build();
            try (ClusterView view = ClusterView.open(api.client(), filter, threads)) {
                System.out.println(run(cluster, api, view));
            }
        });
        return CommandLine.ExitCode.OK;
    }

    private String run(ProcessCluster cluster, Api api, ClusterView view) throws InterruptedException {
        Loss first = new Loss("", 0);
        view.addListener(first);
        api.submit(gang(agents - 1));
        first.await();
        view.removeListener(first);
        Map<Part, Histogram> parts = new EnumMap<>(Part.class);
        Histogram totals = new Histogram(MILLIS_MAX, 3);
        for (int i = 0; i < losses; i++) {
            Task victim = api.job(JOB).getTasks(i % (agents - 1));
            Loss loss = new Loss(victim.getNode(), victim.getAttempt());
            view.addListener(loss);
            loss.begin();
            cluster.killNode(victim.getNode());
            loss.await();
            view.removeListener(loss);
            Map<Part, Long> millis = loss.millis();
            millis.forEach((part, took) -> parts.computeIfAbsent(part, any -> new Histogram(MILLIS_MAX, 3))
                    .recordValue(took));
            long total = millis.values().stream().mapToLong(Long::longValue).sum();
            totals.recordValue(total);
            System.out.println("loss " + (i + 1) + " of " + victim.getNode() + ": " + millis + " ms, total " + total);
            cluster.restartAgent(victim.getNode());
            ReadyNodes.await(api, agents);
        }
        List<String> lines = new ArrayList<>();
        parts.forEach((part, taken) -> lines.add(line(part.name().toLowerCase(Locale.ROOT), taken)));
        lines.add(line("total", totals));
        return String.join("\n", lines);
    }

    private static String line(String what, Histogram millis) {
        return String.format(
                Locale.ROOT,
                "%-7s p50 %6d ms, min %6d, p90 %6d, max %6d, %d losses",
                what,
                millis.getValueAtPercentile(50),
                millis.getMinValue(),
                millis.getValueAtPercentile(90),
                millis.getMaxValue(),
                millis.getTotalCount());
    }

    /** One task takes one node. */
    private static Job gang(int tasks) {
        Job.Builder job = Api.checkpointedJob(JOB, tasks, "exec sleep 1000000", "UNUSED", "").toBuilder();
        job.getSpecBuilder().getGroupsBuilder(0).getResourcesBuilder().setMemoryBytes(TASK_BYTES);
        return job.build();
    }

    /** When each part of a loss ended, as seen in the watch. */
    private static final class Loss implements ViewListener {
        private final String node;
        private final int attempt;
        private final Map<Part, Long> endedNanos = new EnumMap<>(Part.class);
        private final CountDownLatch over = new CountDownLatch(1);
        private long beganNanos;

        /** @param attempt of the gang when its node is lost */
        Loss(String node, int attempt) {
            this.node = node;
            this.attempt = attempt;
        }

        synchronized void begin() {
            beganNanos = System.nanoTime();
        }

        @Override
        public synchronized void changed(ClusterPicture now, List<WatchEvent> events) {
            long nanos = System.nanoTime();
            for (WatchEvent event : events) {
                if (event.hasNode() && event.getNode().getName().equals(node)) {
                    seen(event.getNode(), nanos);
                } else if (event.hasJob() && event.getJob().getStatus().getAttempt() > attempt) {
                    seen(event.getJob().getStatus(), nanos);
                }
            }
        }

        private void seen(Node now, long nanos) {
            if (now.getStatus().getState() == NodeState.NODE_STATE_SUSPECTED) {
                endedNanos.putIfAbsent(Part.DETECT, nanos);
            } else if (now.getStatus().getState() == NodeState.NODE_STATE_LOST) {
                endedNanos.putIfAbsent(Part.FENCE, nanos);
            }
        }

        private void seen(JobStatus now, long nanos) {
            endedNanos.putIfAbsent(Part.STOP, nanos);
            if (now.getPhase() == JobPhase.JOB_PHASE_RUNNING) {
                endedNanos.putIfAbsent(Part.DECIDE, nanos);
            }
            if (now.getRunStartedMillis() > 0) {
                endedNanos.putIfAbsent(Part.START, nanos);
                over.countDown();
            }
        }

        void await() throws InterruptedException {
            if (!over.await(LOSS_SECONDS_MAX, TimeUnit.SECONDS)) {
                String since = node.isEmpty() ? "it was submitted" : "the loss of " + node;
                throw new BenchmarkFailed("the gang does not run, " + LOSS_SECONDS_MAX + " s after " + since);
            }
        }

        /** How long each part took. */
        synchronized Map<Part, Long> millis() {
            Map<Part, Long> millis = new EnumMap<>(Part.class);
            long before = beganNanos;
            for (Map.Entry<Part, Long> end : endedNanos.entrySet()) {
                millis.put(end.getKey(), Math.max(0, end.getValue() - before) / NANOS_PER_MILLI);
                before = Math.max(before, end.getValue());
            }
            return millis;
        }
    }
}
