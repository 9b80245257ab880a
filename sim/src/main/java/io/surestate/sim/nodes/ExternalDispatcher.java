package io.surestate.sim.nodes;

import io.surestate.api.Words;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Resources;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.sim.batch.Dispatcher;
import io.surestate.sim.external.ExternalScheduler;
import io.surestate.sim.external.PlainNodes;
import io.surestate.sim.external.SchedulerFailure;
import io.surestate.sim.external.TelemetryTrace;
import io.surestate.statemachine.state.value.Amounts;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/** Has a user's scheduler start the jobs of one replay. Each processor of a job is a task. Not thread-safe. */
public final class ExternalDispatcher implements Dispatcher, AutoCloseable {
    private static final long SECOND_MILLIS = 1_000;
    private static final int CORES_PER_NODE = 64;

    private final VirtualCluster cluster;
    private final int total;
    private final IntFunction<Job> form;
    private final Optional<GangMeasures> measures;
    private final ExternalScheduler scheduler;
    private final Map<Long, Running> running = new HashMap<>();
    private final Map<String, QueuedJob> byUid = new HashMap<>();
    private final long restartSeconds;
    private int used;
    private long wakeAt = Long.MAX_VALUE;

    private record Running(String uid, List<String> nodes) {}

    private ExternalDispatcher(
            String command,
            VirtualCluster cluster,
            int total,
            IntFunction<Job> form,
            Optional<GangMeasures> measures,
            long restartSeconds) {
        this.restartSeconds = restartSeconds;
        this.cluster = cluster;
        this.total = total;
        this.form = form;
        this.measures = measures;
        this.scheduler = new ExternalScheduler(command, cluster);
    }

    /** Starts the command for a replay on described nodes. */
    public static ExternalDispatcher onNodes(String command, GangCluster nodes, GangForm form, long restartSeconds) {
        int mostFree = nodes.mostFree(form.pack());
        return new ExternalDispatcher(
                command,
                nodes.begin(),
                nodes.total(),
                size -> form.job("", nodes.kind(), size, mostFree),
                Optional.of(GangMeasures.of(nodes, form)),
                restartSeconds);
    }

    /** Starts the command for a replay on counted GPUs or cores. They are spread over nodes, of which a job may use any. */
    public static ExternalDispatcher counted(String command, int total, boolean gpus, long restartSeconds) {
        int each = gpus ? PlainNodes.GPUS_PER_NODE : CORES_PER_NODE;
        if (total > (long) each * NodeLimits.NODES_MAX) {
            throw new SchedulerFailure(
                    "cannot have " + total + " processors (expected: at most " + each * NodeLimits.NODES_MAX + ")");
        }
        VirtualCluster cluster = PlainNodes.cluster(total, each, gpus);
        GangForm form = new GangForm("", false);
        return new ExternalDispatcher(
                command,
                cluster,
                total,
                size -> {
                    Job.Builder job = form.job("", DeviceKind.DEVICE_KIND_GPU, size, 0).toBuilder();
                    if (!gpus) {
                        job.getSpecBuilder()
                                .getGroupsBuilder(0)
                                .setResources(Resources.newBuilder().setCpuMillicores(Amounts.WHOLE_MILLI));
                    }
                    return job.build();
                },
                Optional.empty(),
                restartSeconds);
    }

    /** Gives the scheduler these readings as their times come. */
    public void supply(TelemetryTrace telemetry) {
        scheduler.supply(telemetry);
    }

    /** The name that the scheduler has given itself. */
    public String name() {
        return scheduler.name();
    }

    /** The placement metrics so far; empty if processors are only counted. */
    public Optional<GangOutcome> outcome() {
        return measures.map(GangMeasures::outcome);
    }

    @Override
    public int total() {
        return total;
    }

    @Override
    public int free() {
        return total - used;
    }

    @Override
    public int pending() {
        return byUid.size() - running.size();
    }

    @Override
    public void submit(QueuedJob job) {
        if (job.processors() > JobLimits.TASKS_PER_GROUP_MAX) {
            throw new SchedulerFailure("cannot have a job of " + job.processors() + " processors (expected: at most "
                    + JobLimits.TASKS_PER_GROUP_MAX + ")");
        }
        Job.Builder request = form.apply(job.processors()).toBuilder().setName("job-" + job.id());
        request.getSpecBuilder().setTimeLimitMillis(job.hasLimit() ? Math.max(1, job.requested()) * SECOND_MILLIS : 0);
        if (job.hasUser()) {
            request.getSpecBuilder().addLabelsBuilder().setKey("user").setValue(Integer.toString(job.user()));
        }
        cluster.advance(job.submitted() * SECOND_MILLIS);
        byUid.put(scheduler.submit(request.build()), job);
    }

    @Override
    public Pass pass(long now) {
        Pass pass = new Pass(new ArrayList<>(), new ArrayList<>());
        if (pending() == 0 && now < wakeAt) {
            return pass;
        }
        cluster.advance(now * SECOND_MILLIS);
        for (GangPlacement gang : scheduler.round()) {
            Set<String> victims = cluster.victims(List.of(gang));
            scheduler.commit(gang);
            for (String uid : victims) {
                cluster.stop(uid);
                free(job(uid), now);
                pass.preempted().add(job(uid));
            }
            if (gang.getPlacementsCount() > 0) {
                pass.started().add(start(gang, now));
            }
        }
        // As on a cluster, the victims' return to the queue causes another round.
        wakeAt = pass.preempted().isEmpty() ? timer(now) : now;
        return pass;
    }

    /** Traces have whole seconds. */
    private long timer(long now) {
        long millis = scheduler.wakeMillis();
        return millis == 0 ? Long.MAX_VALUE : Math.max(now + 1, (millis - 1) / SECOND_MILLIS + 1);
    }

    private QueuedJob job(String uid) {
        QueuedJob job = byUid.get(uid);
        if (job == null) {
            throw new SchedulerFailure("decided on a gang of no job of the trace (expected: only those)");
        }
        return job;
    }

    private QueuedJob start(GangPlacement gang, long now) {
        QueuedJob job = job(gang.getJobUid());
        cluster.start(gang.getJobUid());
        List<String> nodes = GangMeasures.nodesByRank(gang);
        running.put(job.id(), new Running(gang.getJobUid(), nodes));
        used += job.processors();
        measures.ifPresent(all -> all.started(nodes, now));
        return job;
    }

    /** Returns the job's uid. */
    private String free(QueuedJob job, long now) {
        Running ended = Objects.requireNonNull(running.remove(job.id()));
        used -= job.processors();
        measures.ifPresent(all -> all.ended(ended.nodes(), now));
        return ended.uid();
    }

    @Override
    public long wakeAt() {
        return wakeAt;
    }

    @Override
    public long restartSeconds() {
        return restartSeconds;
    }

    @Override
    public void release(QueuedJob job, long now) {
        String uid = free(job, now);
        cluster.advance(now * SECOND_MILLIS);
        cluster.finish(uid);
        byUid.remove(uid);
    }

    @Override
    public void withdraw(QueuedJob job) {
        Job waiting = byUid.entrySet().stream()
                .filter(entry -> entry.getValue().id() == job.id())
                .flatMap(entry -> cluster.state().job(entry.getKey()).stream())
                .findAny()
                .orElseThrow()
                .job();
        scheduler.cancel(waiting.getTenant(), waiting.getUid());
        byUid.remove(waiting.getUid());
    }

    @Override
    public RuntimeException stuck() {
        if (wakeAt < Long.MAX_VALUE) {
            return new SchedulerFailure(
                    "causes round after round in which no job makes progress (expected: it places jobs, and preempts none before --restart-time is over)");
        }
        return new SchedulerFailure("left " + Words.counted(pending(), "job")
                + " pending on the idle cluster at the end of the trace (expected: it places every job)");
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
