package io.surestate.agent.supervision;

import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.checkpoint.CheckpointWatch;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.launch.Exit;
import io.surestate.agent.launch.LaunchRecord;
import io.surestate.agent.launch.StopGrace;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.proc.ProcessSnapshot;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.BatchSupervisor;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TaskUsage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Supervises one task attempt's process tree, from launch until it is confirmed empty. It reads other processes in
 * {@code /proc}, so it runs behind a {@link SupervisedTask}. Only the notifications of the launch are thread-safe.
 *
 * <p>All state is on disk or in the process table, so a restarted agent recovers it.
 */
final class ProcessTask {
    private static final int KILL = 9;
    /** Between the claim and the program; it waits for nothing but the machine. */
    private static final long LAUNCHER_MILLIS_MAX = 10_000;
    /** Many tasks that start at one time wait for each other. */
    private static final long PREPARATION_MILLIS_MAX = 300_000;
    /** An image may have to be unpacked, after others. */
    private static final long IMAGE_MILLIS_MAX = 7_200_000;

    private static final long LAUNCHER_POLL_MILLIS = 500;

    /** The launcher removes its mark between two writes. */
    private static final long FLUSH_PAUSE_MILLIS_MAX = 2_000;

    private final TaskDirectory directory;
    private final DesiredTask desired;
    private final TaskMembers members;
    private final Survivors survivors;
    private final CompletableFuture<Void> givenUp = new CompletableFuture<>();
    private final Optional<ControlGroup> group;
    private final Optional<CheckpointReports> checkpoints;
    private final Origin origin;
    private final OomWatch oom;
    private final TaskSignals signals;
    private final TreeKiller killer;
    private final MobilityReports mobility;
    private final Optional<File> claim;

    private TaskReport report;
    private LaunchRecord record = LaunchRecord.NONE;
    private long recordBytes;
    private boolean launcherGone;
    private boolean stopped;
    private long flushingUntilMillis = Long.MIN_VALUE;
    private long nextLauncherMillis;
    private Optional<Long> polledNanos = Optional.empty();
    private long firstPollMillis = -1;
    /** By an agent that ended since. */
    private boolean fencedBefore;

    private long launcherMissedMillis = -1;

    /** Between the signal of a planned stop and the kill; negative = none is asked for. */
    private long retireGraceMillis = -1;

    private Optional<String> eviction = Optional.empty();

    private volatile boolean prepared;
    private volatile EndCode launchFailureCode = EndCode.END_CODE_LAUNCH_FAILED;
    private volatile String launchFailure = "";

    /**
     * How it came to be known.
     *
     * @param incarnation agent process that started it; names the claim
     * @param claim where its launcher keeps its record; empty where there is none
     * @param journalled false = found in the process table only
     * @param grace the node's
     */
    record Origin(String incarnation, Optional<Path> claim, boolean journalled, StopGrace grace) {
        static Origin journalled(TaskDirectory directory, String incarnation, StopGrace grace) {
            return new Origin(incarnation, Optional.of(directory.claim(incarnation)), true, grace);
        }
    }

    ProcessTask(
            TaskDirectory directory,
            DesiredTask desired,
            String token,
            Optional<ControlGroup> group,
            Optional<CheckpointWatch> checkpoints,
            Origin origin) {
        this.directory = directory;
        this.desired = KnownTask.withoutLaunchData(desired);
        this.members = new TaskMembers(token, group);
        this.survivors = new Survivors(desired.getAllocation().getTask().getJobUid());
        this.group = group;
        this.checkpoints = checkpoints.map(CheckpointReports::new);
        this.origin = origin;
        this.killer = new TreeKiller(!desired.getGroup().getImage().isEmpty());
        this.signals = new TaskSignals(directory, desired);
        this.oom = new OomWatch(group, desired.getAllocation().getClaim().getMemoryBytes(), directory);
        this.claim = origin.claim().map(Path::toFile);
        this.mobility = new MobilityReports(directory, signals.checkpoint());
        this.report = TaskStates.report(
                        desired, origin.journalled() ? TaskState.TASK_STATE_STARTING : TaskState.TASK_STATE_RUNNING)
                .setCheckpointSignalUnhandled(signals.checkpoint().isPresent())
                .build();
    }

    KnownTask known() {
        return new KnownTask(desired, report);
    }

    boolean ended() {
        return known().ended();
    }

    TaskDirectory directory() {
        return directory;
    }

    /** Completes when the task has ended, so that a start that is still under way goes no further. */
    CompletableFuture<Void> givenUp() {
        return givenUp;
    }

    /** Says why it cannot end although it was killed; empty = it can. */
    String obstacle() {
        return ended() ? "" : survivors.reason();
    }

    /** Nothing of it runs or ever will. */
    void end(TaskState state, String reason) {
        givenUp.complete(null);
        report = report.toBuilder()
                .setState(state)
                .setReason(TaskStates.cut(reason))
                .build();
    }

    /** As {@link #end}, in the state FAILED. */
    void fail(EndCode code, String reason) {
        report = FailureReason.withOutputTail(report, directory).toBuilder()
                .setEndCode(code)
                .setDenied(code == EndCode.END_CODE_DENIED)
                .build();
        end(TaskState.TASK_STATE_FAILED, reason);
    }

    /** Preparation is done and the launch requested; may be called from any thread. */
    void prepared() {
        prepared = true;
    }

    /** It could not be launched; may be called from any thread. */
    void launchFailed(String reason, EndCode code) {
        if (code != EndCode.END_CODE_UNSPECIFIED) {
            launchFailureCode = code;
        }
        launchFailure = reason;
    }

    void update(DesiredTask task) throws IOException {
        signals.update(task);
        if (task.getStopCauseValue() != 0 && !killer.begun() && BatchSupervisor.runs(desired.getGroup())) {
            directory.markStopCause(task.getStopCause());
        }
    }

    void stop(long nowMillis, long graceMillis) throws IOException {
        endFromOutside(nowMillis, graceMillis, directory.stopMark());
    }

    /** As {@link #stop}, once it had the chance to publish a checkpoint. */
    void retire(long nowMillis, long graceMillis) throws IOException {
        stopped = true;
        if (ended() || killer.begun() || retireGraceMillis >= 0) {
            return;
        }
        refresh();
        if (signals.checkpoint().isEmpty()
                || record.leader().isEmpty()
                || record.exit().isPresent()) {
            stop(nowMillis, graceMillis);
        } else {
            retireGraceMillis = graceMillis;
            directory.mark(directory.stopMark());
        }
    }

    void fence(long nowMillis) throws IOException {
        endFromOutside(nowMillis, 0, directory.fenceMark());
    }

    /** Kills it without a write to the disk, which may be full. */
    void evict(long nowMillis, String reason) throws IOException {
        refresh();
        if (record.leader().isPresent()) {
            eviction = Optional.of(reason);
            killer.begin(nowMillis, 0);
        }
    }

    private void endFromOutside(long nowMillis, long graceMillis, Path mark) throws IOException {
        if (ended()) {
            return;
        }
        stopped = true;
        if (killer.begun() && Files.exists(mark)) {
            killer.begin(nowMillis, graceMillis);
            return;
        }
        refresh();
        if (record.exit().isEmpty()) {
            Files.createDirectories(directory.path());
            directory.mark(mark);
            report = report.toBuilder().setState(TaskState.TASK_STATE_STOPPING).build();
        }
        killer.begin(nowMillis, graceMillis);
        if (record.launcher().isEmpty() && origin.journalled() && directory.winClaim(origin.incarnation())) {
            boolean fenced = mark.equals(directory.fenceMark());
            end(
                    fenced ? TaskState.TASK_STATE_LOST : TaskState.TASK_STATE_CANCELLED,
                    fenced ? "the node's lease expired before it started" : "stopped before it started");
        }
    }

    /**
     * Looks at what happened.
     *
     * @param scans of all processes
     */
    void poll(long nowMillis, ProcessScans scans) throws IOException {
        if (ended()) {
            return;
        }
        if (firstPollMillis < 0) {
            firstPollMillis = nowMillis;
            fencedBefore = Files.exists(directory.fenceMark());
        }
        refresh();
        if (record.leader().isPresent()) {
            // An earlier listing could have steps that the start has yet to set aside, which would then be committed.
            publishCheckpoint(nowMillis);
            report = mobility.poll(report, nowMillis, record.leader().get(), scans.table());
        }
        if (isBeingLaunched(nowMillis, scans.table())) {
            return;
        }
        if (oom.poll(nowMillis)) {
            // Cgroups v1 have no memory.oom.group: the kernel killed only one process.
            killer.begin(nowMillis, 0);
        }
        if (ExceededStorage.reason(desired, directory).isPresent()
                && record.exit().isEmpty()) {
            killer.begin(nowMillis, 0);
        }
        if (record.leader().isPresent() && !killer.begun()) {
            signal(nowMillis, record.leader().get(), scans.table());
        }
        superviseLauncher(nowMillis, scans.table());
        boolean over = record.exit().isPresent() || fencedBefore || launcherGone;
        if (over || killer.begun()) {
            long polled = polledNanos.orElseGet(scans::nowNanos);
            Optional<ProcessScans.Scan> scan = scans.after(polled);
            polledNanos = Optional.of(scan.map(ProcessScans.Scan::beganNanos).orElse(polled));
            if (scan.isPresent()) {
                drain(nowMillis, scan.get().processes(), scans.table());
            }
        }
    }

    private void signal(long nowMillis, ProcessId leader, ProcessTable table) throws IOException {
        if (retireGraceMillis >= 0
                && signals.checkpoint().orElseThrow().mayStop(nowMillis, leader, table, report.getCheckpointStep())) {
            stop(nowMillis, retireGraceMillis);
        } else {
            signals.poll(nowMillis, firstPollMillis, leader, table);
        }
    }

    /** Reads what the launcher has recorded. */
    void refresh() throws IOException {
        if (record.copied() || claim.isEmpty()) {
            return;
        }
        // Every line makes it longer; a task that runs on costs no more than this.
        long bytes = claim.get().length();
        if (bytes == recordBytes) {
            return;
        }
        recordBytes = bytes;
        record = LaunchRecord.read(claim.get().toPath());
        if (report.getPid() == 0 && record.leader().isPresent()) {
            TaskReport.Builder seen =
                    report.toBuilder().setPid(record.leader().get().pid());
            if (report.getState() == TaskState.TASK_STATE_STARTING) {
                seen.setState(TaskState.TASK_STATE_RUNNING);
            }
            report = seen.build();
        }
    }

    private void superviseLauncher(long nowMillis, ProcessTable table) throws IOException {
        if (launcherGone || record.exit().isPresent() || nowMillis < nextLauncherMillis) {
            return;
        }
        nextLauncherMillis = nowMillis + LAUNCHER_POLL_MILLIS;
        launcherGone = record.launcher().flatMap(table::daemon).isEmpty();
        if (launcherGone) {
            // It may have recorded the exit since.
            refresh();
        }
    }

    /** Whether its program may still come to be. */
    private boolean isBeingLaunched(long nowMillis, ProcessTable table) throws IOException {
        if (record.leader().isPresent() || !origin.journalled() || record.exit().isPresent()) {
            return false;
        }
        Optional<String> failure =
                launchFailure.isEmpty() ? unprepared(nowMillis) : Optional.of("cannot be started: " + launchFailure);
        if (failure.isPresent() && directory.winClaim(origin.incarnation())) {
            if (launchFailure.isEmpty() || lastCheckpointSeen(nowMillis)) {
                checkpoints.ifPresent(steps -> report = steps.withKeptSteps(report));
                fail(launchFailureCode, failure.get());
            }
            return true;
        }
        // Most launches complete before this check is needed.
        boolean late = nowMillis - firstPollMillis >= LAUNCHER_MILLIS_MAX;
        boolean claimed = late && origin.claim().filter(Files::exists).isPresent();
        if (!claimed || record.launcher().flatMap(table::daemon).isPresent()) {
            // However long a busy machine takes.
            return true;
        }
        launcherMissedMillis = launcherMissedMillis < 0 ? nowMillis : launcherMissedMillis;
        if (nowMillis - launcherMissedMillis < LAUNCHER_MILLIS_MAX) {
            return true;
        }
        // The starting process checks for the mark after recording its PID.
        directory.mark(directory.voidMark());
        refresh();
        return false;
    }

    /** Why its start is given up, if preparing it takes too long. */
    private Optional<String> unprepared(long nowMillis) {
        long limit = hasImage() ? IMAGE_MILLIS_MAX : PREPARATION_MILLIS_MAX;
        return prepared || nowMillis - firstPollMillis < limit
                ? Optional.empty()
                : Optional.of("start: not prepared within " + limit / 60_000
                        + "m (expected: file systems of this node that do not hang)");
    }

    private void publishCheckpoint(long nowMillis) {
        checkpoints.ifPresent(steps -> report = steps.poll(report, nowMillis));
    }

    private boolean lastCheckpointSeen(long nowMillis) {
        return checkpoints.map(steps -> steps.finish(nowMillis)).orElse(true);
    }

    private void drain(long nowMillis, ProcessSnapshot processes, ProcessTable table) throws IOException {
        boolean orphan = !origin.journalled() && record.exit().isEmpty() && !killer.begun();
        if (killer.outlasts(nowMillis)) {
            // Its launcher may have gone on to another task: either it is seen here, or the launcher sees the mark and
            // does not.
            directory.mark(directory.abandonedMark());
            refresh();
        }
        TaskMembers.Found found = members.find(record, processes, table);
        if (orphan && !found.members().isEmpty() && !Files.exists(directory.fenceMark())) {
            return;
        }
        if (Files.exists(directory.fenceMark())) {
            killer.begin(nowMillis, 0);
        } else if (!killer.begun()) {
            // The mark is of a stop that an earlier agent began.
            killer.begin(
                    nowMillis,
                    Files.exists(directory.stopMark())
                            ? origin.grace().millisFor(desired)
                            : origin.grace().leftoverMillis());
        }
        if (isFlushing(nowMillis, found)) {
            found.members().stream()
                    .filter(member ->
                            !record.copiers().contains(member) && !witnesses().contains(member))
                    .forEach(table::kill);
            return;
        }
        boolean empty = killer.signalRemaining(
                found, witnesses(), record.leader().filter(any -> desired.getDrains()), table, nowMillis);
        // After the first kill only: a program that cannot fork any more would end by itself, and seem to have failed.
        if (!empty && killer.kills(nowMillis) && group.isPresent()) {
            group.get().blockForks();
        }
        if (killer.kills(nowMillis)) {
            survivors.observe(found, table, nowMillis);
        }
        if (empty && lastCheckpointSeen(nowMillis)) {
            publishCheckpoint(nowMillis);
            conclude();
        }
    }

    /** Returns whether a program has ended by itself, and its last output is still being written. A stop or the lease ends that wait. */
    private boolean isFlushing(long nowMillis, TaskMembers.Found found) {
        if (stopped || Files.exists(directory.fenceMark()) || Collections.disjoint(found.members(), record.copiers())) {
            return false;
        }
        if (Files.exists(directory.flushingMark())) {
            flushingUntilMillis = nowMillis + FLUSH_PAUSE_MILLIS_MAX;
        }
        return killer.kills(nowMillis) && nowMillis < flushingUntilMillis;
    }

    private Set<ProcessId> witnesses() {
        Set<ProcessId> witnesses = new LinkedHashSet<>();
        record.busyLauncher().ifPresent(witnesses::add);
        if (hasImage()) {
            record.leader().ifPresent(witnesses::add);
        }
        return witnesses;
    }

    private boolean hasImage() {
        return !desired.getGroup().getImage().isEmpty();
    }

    /** Ends the task by its record and marks. None of its processes may be left. */
    void conclude() throws IOException {
        refresh();
        Optional<Exit> recorded = hasImage() ? record.exit().map(Exit::ofRuntime) : record.exit();
        // The same result whether or not a script reached its end after its child was killed.
        Optional<Exit> exit = oom.killed() ? Optional.of(new Exit(0, KILL)) : recorded;
        if (record.cpuMillis() > 0) {
            report = report.toBuilder()
                    .setUsage(TaskUsage.newBuilder().setCpuMillis(record.cpuMillis()))
                    .build();
        }
        boolean killed = exit.isEmpty() || exit.get().signal() == KILL;
        Optional<String> exceeded = eviction.or(() -> ExceededStorage.reason(desired, directory));
        exit.ifPresent(e -> report =
                report.toBuilder().setExitCode(e.code()).setSignal(e.signal()).build());
        if (killed && Files.exists(directory.fenceMark())) {
            end(TaskState.TASK_STATE_LOST, "the node's lease expired; the task was killed");
        } else if (Files.exists(directory.stopMark())) {
            end(TaskState.TASK_STATE_CANCELLED, "stopped" + FailureReason.unwritten(record));
        } else if (exceeded.isPresent() && !exit.equals(Optional.of(new Exit(0, 0)))) {
            fail(EndCode.END_CODE_STORAGE_EXCEEDED, exceeded.get());
        } else if (exit.isEmpty()) {
            fail(EndCode.END_CODE_EXIT_UNKNOWN, "its launcher was killed; how the program ended is unknown");
        } else if (!exit.get().equals(new Exit(0, 0))) {
            failBy(exit.get());
        } else if (record.unwritten().isPresent()) {
            // Scripts that wait for the job see only its exit code.
            report = report.toBuilder().setExitCode(1).build();
            fail(EndCode.END_CODE_NONZERO_EXIT, "its program succeeded" + FailureReason.unwritten(record));
        } else {
            end(TaskState.TASK_STATE_SUCCEEDED, "");
        }
    }

    private void failBy(Exit exit) {
        FailureReason.Cause cause = new FailureReason(desired.getGroup(), directory, record).of(exit);
        if (exit.signal() == KILL && oom.exhausted()) {
            fail(EndCode.END_CODE_OUT_OF_MEMORY, cause.text() + oom.detail());
        } else {
            fail(cause.code(), cause.text() + FailureReason.unwritten(record));
        }
    }
}
