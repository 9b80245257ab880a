package io.surestate.statemachine.search;

import com.google.protobuf.ByteString;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Placer;
import io.surestate.statemachine.history.HistoryRecord;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.StateStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Gives an engine jobs of several owners that wait, run, fail, are requeued and are purged, under a wall clock that steps. */
final class RandomHistory {
    static final List<String> OWNERS = List.of("alice", "bob", "carol");
    static final List<String> TENANTS = List.of("default", "vision");
    static final List<String> NODES = List.of("n1", "n2", "n3");
    static final List<String> PARTITIONS = List.of("all", "debug", "debug,gpu");
    static final List<String> NAMES = List.of("train", "x".repeat(200) + "1", "x".repeat(200) + "2");
    static final long FIRST_WALL_MILLIS = 1_000_000_000_000L;

    private final Random random;
    private final List<CommittedEntry> log = new ArrayList<>();
    private final StateEngine engine;
    private long timeMillis = 1_000;
    private long wallOffsetMillis = FIRST_WALL_MILLIS;
    private long reports;

    RandomHistory(StateStore store, long seed) {
        random = new Random(seed);
        engine = StateEngine.open(store, (index, command, fault) -> {
            throw new AssertionError(command, fault);
        });
        apply(Commands.init());
        apply(Commands.raiseLevel(FeatureLevels.NEWEST));
        NODES.forEach(node -> apply(Commands.register(node)));
    }

    StateEngine engine() {
        return engine;
    }

    List<CommittedEntry> log() {
        return log;
    }

    long lastWallMillis() {
        return timeMillis + wallOffsetMillis;
    }

    private ClusterState state() {
        return engine.view().state();
    }

    /** Entries skip log indexes, so that few jobs fill many blocks. */
    private void apply(Envelope command) {
        timeMillis += random.nextInt(60_000);
        wallOffsetMillis += random.nextInt(40) == 0 ? random.nextInt(1_000_000) - 600_000 : 0;
        LogEntry entry = LogEntry.newBuilder()
                .setFeatureLevel(1)
                .setTimeMillis(timeMillis)
                .setWallMillis(lastWallMillis())
                .addCommands(command)
                .build();
        log.add(CommittedEntry.of(1, engine.view().revision() + 1 + random.nextInt(200), entry));
        engine.apply(log.subList(log.size() - 1, log.size()));
    }

    <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    void step() {
        List<Job> live = state().jobs().stream().map(JobEntry::job).toList();
        int kind = random.nextInt(12);
        if (live.isEmpty() || kind < 3) {
            submit();
        } else if (kind < 9) {
            advance(pick(live));
        } else if (kind == 9) {
            rename(pick(live));
        } else {
            changeHistory(kind == 10);
        }
    }

    private void submit() {
        JobSpec.Builder spec = Commands.gang(1 + random.nextInt(2), 100, 100);
        spec.addAnnotationsBuilder().setKey("slurm/job-name").setValue(pick(NAMES));
        spec.addAnnotationsBuilder().setKey("slurm/user").setValue(pick(OWNERS));
        spec.getGroupsBuilder(0).addEnvBuilder().setName("SLURM_JOB_PARTITION").setValue(pick(PARTITIONS));
        if (random.nextInt(6) == 0) {
            spec.getArrayBuilder().setIndices("0-2");
        }
        Envelope.Builder command = Commands.submit("job-" + log.size(), spec.build()).toBuilder();
        command.getSubmitJobBuilder()
                .getJobBuilder()
                .setTenant(pick(TENANTS))
                .setPrincipal(random.nextBoolean() ? "anonymous" : pick(OWNERS));
        apply(command.build());
    }

    private void advance(Job job) {
        List<Task> placed = state().job(job.getUid()).orElseThrow().tasks().stream()
                .filter(task -> state().allocation(task.getNode(), task.getAllocationId())
                        .isPresent())
                .toList();
        Envelope.Builder command = Envelope.newBuilder();
        if (!placed.isEmpty()) {
            TaskState end = random.nextInt(3) == 0 ? TaskState.TASK_STATE_FAILED : TaskState.TASK_STATE_SUCCEEDED;
            placed.forEach(task -> report(task, end));
        } else if (random.nextInt(3) == 0) {
            command.getCancelJobBuilder().setTenant(job.getTenant()).setJob(job.getUid());
            apply(command.build());
        } else if (job.getStatus().hasArray()) {
            command.getReconcileJobsBuilder()
                    .addJobsBuilder()
                    .setJobUid(job.getUid())
                    .addAllCreateElements(List.of(0, 1, 2));
            apply(command.build());
        } else {
            apply(Commands.plan(Placer.place(state(), job.getUid())).toBuilder()
                    .setTenant(job.getTenant())
                    .build());
        }
    }

    private void report(Task task, TaskState end) {
        state().allocation(task.getNode(), task.getAllocationId()).ifPresent(held -> {
            TaskReport report = TaskReport.newBuilder()
                    .setAllocationId(held.getId())
                    .setEpoch(held.getEpoch())
                    .setTask(held.getTask())
                    .setState(end)
                    .build();
            long epoch = state().node(task.getNode())
                    .orElseThrow()
                    .node()
                    .getStatus()
                    .getEpoch();
            apply(Commands.report(task.getNode(), epoch, ++reports, List.of(report)));
        });
    }

    private void rename(Job job) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getAmendJobBuilder()
                .setTenant(job.getTenant())
                .setJob(job.getUid())
                .getChangesBuilder()
                .setSlurmName(pick(NAMES));
        apply(command.build());
    }

    private void changeHistory(boolean requeue) {
        List<HistoryRecord> records =
                engine.view().history().records().jobsAfter("", 10_000).records();
        if (!records.isEmpty() && requeue) {
            requeue(engine.view().history().job(pick(records).id()).orElseThrow());
        } else if (!records.isEmpty() && random.nextInt(3) == 0) {
            purge(pick(records));
        }
    }

    private void requeue(Job job) {
        Envelope.Builder command = Envelope.newBuilder();
        var finished = command.getRequeueJobBuilder()
                .setTenant(job.getTenant())
                .setJob(job.getUid())
                .getFinishedBuilder()
                .setJob(job)
                .setDeletionsBefore(state().meta().getHistoryDeletions())
                .setRequeuesBefore(state().meta().getHistoryRequeues());
        String array = job.getElement().getArrayUid();
        if (job.hasElement() && state().job(array).isEmpty()) {
            engine.view().history().job(array).ifPresent(finished::setArray);
        }
        if (!job.getStatus().hasArray()) {
            apply(command.build());
        }
    }

    void purge(HistoryRecord record) {
        Envelope.Builder command = Envelope.newBuilder();
        command.getDeleteHistoryBuilder()
                .setDeletionsBefore(state().meta().getHistoryDeletions())
                .setRequeuesBefore(state().meta().getHistoryRequeues())
                .addAllRows(record.rows());
        apply(command.build());
    }

    /** Cancels all that is live, without waiting for its tasks. */
    void cancelAll() {
        for (JobEntry entry : state().jobs()) {
            Envelope.Builder command = Envelope.newBuilder();
            command.getCancelJobBuilder()
                    .setTenant(entry.job().getTenant())
                    .setJob(entry.job().getUid())
                    .setForce(true);
            apply(command.build());
        }
    }

    /** Returns all finished jobs by a scan of their own rows, which no index takes part in. */
    static List<Job> finished(StateView view) {
        return Stream.iterate(
                        view.history().jobsBefore("", 100),
                        page -> !page.isEmpty(),
                        page -> view.history()
                                .jobsBefore(page.get(page.size() - 1).getUid(), 100))
                .flatMap(List::stream)
                .toList();
    }

    static List<ByteString> indexKeys(StateStore store) {
        List<ByteString> keys = new ArrayList<>();
        store.scan(Family.INDEX, ByteString.EMPTY, ByteString.EMPTY, (key, value) -> keys.add(key));
        return keys;
    }
}
