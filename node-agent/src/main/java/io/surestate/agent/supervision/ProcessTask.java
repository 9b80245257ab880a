package io.surestate.agent.supervision;

import io.surestate.agent.cgroup.ControlGroup;
import io.surestate.agent.checkpoint.CheckpointSignal;
import io.surestate.agent.checkpoint.CheckpointWatch;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.launch.Exit;
import io.surestate.agent.launch.LaunchRecord;
import io.surestate.agent.launch.StopGrace;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.proc.ProcessId;
import io.surestate.agent.proc.ProcessScans;
import io.surestate.agent.proc.ProcessTable;
import io.surestate.api.BatchSupervisor;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TaskUsage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Supervises one task attempt's process tree, from launch until it is confirmed empty. Agent thread only, except launch
 * notifications.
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

    private static final long FINAL_POLL_MILLIS_MAX = 10_000;
    private static final long LAUNCHER_POLL_MILLIS = 500;

    private final TaskDirectory directory;
    private final DesiredTask desired;
    private final String token;
    private final Optional<ControlGroup> group;
    private final Optional<CheckpointWatch> checkpoints;
    private final Origin origin;
    private final OomWatch oom;
    private final TimeLimitWarning warning;
    private final RequestedSignals requested;
    private final TreeKiller killer;
    private final Optional<CheckpointSignal> signal;
    private final Optional<File> claim;

    private TaskReport report;
    private LaunchRecord record = LaunchRecord.NONE;
    private long recordBytes;
    private boolean launcherGone;
    private long nextLauncherMillis;
    private Optional<Long> polledNanos = Optional.empty();
    private long firstPollMillis = -1;
    /** By an agent that ended since. */
    private boolean fencedBefore;

    private long launcherMissedMillis = -1;
    private long nextCheckpointMillis;
    private long emptySinceMillis = -1;
    private long pollsNeeded;
    /** Between the signal of a planned stop and the kill; negative = none is asked for. */
    private long retireGraceMillis = -1;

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
        this.token = token;
        this.group = group;
        this.checkpoints = checkpoints;
        this.origin = origin;
        this.killer = new TreeKiller(!desired.getGroup().getImage().isEmpty());
        this.warning = new TimeLimitWarning(directory, desired);
        this.requested = new RequestedSignals(directory, desired.getGroup());
        this.oom = new OomWatch(group, desired.getAllocation().getClaim().getMemoryBytes(), directory);
        this.claim = origin.claim().map(Path::toFile);
        this.signal = CheckpointSignal.of(desired);
        this.report = TaskStates.report(
                        desired, origin.journalled() ? TaskState.TASK_STATE_STARTING : TaskState.TASK_STATE_RUNNING)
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

    /** Nothing of it runs or ever will. */
    void end(TaskState state, String reason) {
        report = report.toBuilder()
                .setState(state)
                .setReason(TaskStates.cut(reason))
                .build();
    }

    /** As {@link #end}, in the state FAILED. */
    void fail(EndCode code, String reason) {
        report = report.toBuilder()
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
        warning.update(task);
        requested.update(task);
        if (task.getStopCauseValue() != 0 && !killer.begun() && BatchSupervisor.runs(desired.getGroup())) {
            directory.markStopCause(task.getStopCause());
        }
    }

    void stop(long nowMillis, long graceMillis) throws IOException {
        endFromOutside(nowMillis, graceMillis, directory.stopMark());
    }

    /** As {@link #stop}, once it had the chance to publish a checkpoint. */
    void retire(long nowMillis, long graceMillis) throws IOException {
        if (ended() || killer.begun() || retireGraceMillis >= 0) {
            return;
        }
        refresh();
        if (signal.isEmpty() || record.leader().isEmpty() || record.exit().isPresent()) {
            stop(nowMillis, graceMillis);
        } else {
            retireGraceMillis = graceMillis;
            directory.mark(directory.stopMark());
        }
    }

    void fence(long nowMillis) throws IOException {
        endFromOutside(nowMillis, 0, directory.fenceMark());
    }

    private void endFromOutside(long nowMillis, long graceMillis, Path mark) throws IOException {
        if (ended()) {
            return;
        }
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
        }
        if (isBeingLaunched(nowMillis, scans.table())) {
            return;
        }
        if (oom.poll(nowMillis)) {
            // Cgroups v1 have no memory.oom.group: the kernel killed only one process.
            killer.begin(nowMillis, 0);
        }
        askForCheckpoints(nowMillis, scans.table());
        if (record.leader().isPresent() && !killer.begun()) {
            warning.poll(nowMillis, firstPollMillis, record.leader().get(), scans.table());
            requested.poll(record.leader().get(), scans.table());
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

    private void askForCheckpoints(long nowMillis, ProcessTable table) throws IOException {
        if (signal.isEmpty() || record.leader().isEmpty() || killer.begun()) {
            return;
        }
        ProcessId leader = record.leader().get();
        if (retireGraceMillis < 0) {
            signal.get().askRegularly(nowMillis, leader, table);
        } else if (signal.get().mayStop(nowMillis, leader, table, report.getCheckpointStep())) {
            stop(nowMillis, retireGraceMillis);
        }
    }

    private void refresh() throws IOException {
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
        launcherGone = record.launcher().filter(table::isLive).isEmpty();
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
                checkpoints.ifPresent(this::publishKeptSteps);
                fail(launchFailureCode, failure.get());
            }
            return true;
        }
        // Most launches complete before this check is needed.
        boolean late = nowMillis - firstPollMillis >= LAUNCHER_MILLIS_MAX;
        boolean claimed = late && origin.claim().filter(Files::exists).isPresent();
        if (!claimed || record.launcher().filter(table::isLive).isPresent()) {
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
        checkpoints.ifPresent(watch -> {
            if (nowMillis >= nextCheckpointMillis && watch.refresh()) {
                nextCheckpointMillis = nowMillis + NodeLimits.HEARTBEAT_MILLIS_DEFAULT;
            }
            if (watch.newestStep() > report.getCheckpointStep()) {
                report =
                        report.toBuilder().setCheckpointStep(watch.newestStep()).build();
            }
            publishKeptSteps(watch);
        });
    }

    private void publishKeptSteps(CheckpointWatch watch) {
        List<Long> kept = watch.keptSteps();
        if (!kept.equals(report.getKeptStepsList())) {
            report = report.toBuilder().clearKeptSteps().addAllKeptSteps(kept).build();
        }
    }

    /** Whether the checkpoints were looked at since the last process was gone, or will not be seen any more. */
    private boolean lastCheckpointSeen(long nowMillis) {
        if (checkpoints.isEmpty()) {
            return true;
        }
        CheckpointWatch watch = checkpoints.get();
        if (emptySinceMillis < 0) {
            emptySinceMillis = nowMillis;
            pollsNeeded = watch.polls() + (watch.refresh() ? 1 : 2);
        } else {
            watch.refresh();
        }
        return watch.polls() >= pollsNeeded || nowMillis - emptySinceMillis >= FINAL_POLL_MILLIS_MAX;
    }

    private void drain(long nowMillis, List<ProcessTable.Entry> processes, ProcessTable table) throws IOException {
        boolean orphan = !origin.journalled() && record.exit().isEmpty() && !killer.begun();
        if (killer.outlasts(nowMillis)) {
            // Its launcher may have gone on to another task: either it is seen here, or the launcher sees the mark and
            // does not.
            directory.mark(directory.abandonedMark());
            refresh();
        }
        List<ProcessId> members = members(processes, table);
        if (orphan && !members.isEmpty() && !Files.exists(directory.fenceMark())) {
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
        boolean empty = killer.signalRemaining(
                members, witnesses(), record.leader().filter(any -> desired.getDrains()), table, nowMillis);
        // After the first kill only: a program that cannot fork any more would end by itself, and seem to have failed.
        if (!empty && killer.kills(nowMillis) && group.isPresent()) {
            group.get().blockForks();
        }
        if (empty && lastCheckpointSeen(nowMillis)) {
            publishCheckpoint(nowMillis);
            conclude();
        }
    }

    private List<ProcessId> members(List<ProcessTable.Entry> processes, ProcessTable table) throws IOException {
        Set<ProcessId> members = new LinkedHashSet<>(marked(processes));
        if (group.isPresent()) {
            for (long pid : group.get().processes()) {
                table.identify(pid).ifPresent(members::add);
            }
        }
        return List.copyOf(members);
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

    /** Those of its session, and those that carry its token. */
    private List<ProcessId> marked(List<ProcessTable.Entry> processes) {
        Optional<ProcessId> launcher = record.busyLauncher();
        Optional<ProcessId> leader = record.leader();
        boolean sessionReused = leader.isPresent()
                && processes.stream().anyMatch(p -> p.id().pid() == leader.get().pid() && !p.id().equals(leader.get()));
        long session = leader.isEmpty() || sessionReused ? -1 : leader.get().pid();
        long sinceTicks = leader.or(record::launcher).map(ProcessId::startTicks).orElse(0L);
        return processes.stream()
                .filter(p -> p.session() == session
                        || launcher.filter(p.id()::equals).isPresent()
                        || leader.filter(p.id()::equals).isPresent()
                        || (p.id().startTicks() >= sinceTicks
                                && p.token().map(token::equals).orElse(false)))
                .map(ProcessTable.Entry::id)
                .toList();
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
        exit.ifPresent(e -> report =
                report.toBuilder().setExitCode(e.code()).setSignal(e.signal()).build());
        if (killed && Files.exists(directory.fenceMark())) {
            end(TaskState.TASK_STATE_LOST, "the node's lease expired; the task was killed");
        } else if (Files.exists(directory.stopMark())) {
            end(TaskState.TASK_STATE_CANCELLED, "stopped" + FailureReason.unwritten(record));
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
