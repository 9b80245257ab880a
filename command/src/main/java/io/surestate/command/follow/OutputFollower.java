package io.surestate.command.follow;

import io.surestate.api.GroupSize;
import io.surestate.api.IndexSet;
import io.surestate.api.task.TaskAttempts;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Session;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prints or streams the output of a job's tasks. Not thread-safe; streaming starts one thread per task. */
public final class OutputFollower {
    private static final int FOLLOWED_MAX = 256;
    private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(300);
    private static final Duration RUNNING_POLL = Duration.ofSeconds(1);

    private final CliContext context;
    private final Session session;
    private final JobReader jobs;
    /** The prefix of each line begins with this, which may be empty. */
    private final String owner;

    private final Role role;
    private OutputView view = OutputView.PLAIN;
    private boolean whole = true;

    /** Says how the reader is related to the job. */
    private enum Role {
        /** No task waits for it. */
        OBSERVER,
        /** It has submitted the job, whose tasks wait for it if the servers have attached them. */
        SUBMITTER,
        /** It is a submitter whose output may be data, to which that of another attempt must not be appended. */
        SRUN
    }

    public OutputFollower(CliContext context, Session session) {
        this(context, session, "", Role.OBSERVER);
    }

    private OutputFollower(CliContext context, Session session, String owner, Role role) {
        this.owner = owner;
        this.role = role;
        this.context = context;
        this.session = session;
        this.jobs = new JobReader(context, session);
    }

    /** Returns a follower for a job that this command has submitted with {@code attach}. */
    public static OutputFollower ofSubmitter(CliContext context, Session session) {
        return new OutputFollower(context, session, "", Role.SUBMITTER);
    }

    public OutputFollower showing(OutputView wanted) {
        view = wanted;
        return this;
    }

    /** Returns the exit code of a command that would otherwise end with this one. Output with a gap is no success. */
    public int exitCode(int otherwise) {
        return whole || otherwise != ExitCode.DONE ? otherwise : ExitCode.REFUSED;
    }

    /** Prints the existing output, task by task, and that of a small array element by element. */
    public void show(TaskSelector choice) {
        GetJobResponse reply = jobs.get(choice.job());
        Job job = reply.getJob();
        IndexSet elements = IndexSet.parse(job.getSpec().getArray().getIndices());
        if (elements.size() == 0 || elements.size() > FOLLOWED_MAX) {
            show(choice, reply);
            return;
        }
        elements.stream().forEach(index -> {
            TaskSelector element = choice.withJob(job.getUid() + "_" + index);
            GetJobResponse found = jobs.get(element.job());
            if (found.getTasksCount() > 0) {
                context.err().println("==> " + found.getJob().getName() + " <==");
                show(element, found);
            }
        });
    }

    private void show(TaskSelector choice, GetJobResponse reply) {
        List<Task> chosen = chosen(choice, reply);
        List<Task> tasks = withAttempt(choice, chosen).stream()
                .filter(task -> choice.attempt() != 0
                        || choice.index() >= 0
                        || !task.getNode().isEmpty()
                        || task.getFailures() > 0)
                .toList();
        for (Task task : tasks) {
            TaskOutput output = new TaskOutput(
                    context,
                    session,
                    new TaskOutput.Source(
                            choice, task, attempt(choice, task), false, prefix(task, tasks.size()), view));
            try {
                output.copy();
                whole &= output.isWhole();
            } catch (SurestateException e) {
                // Neither a task that had no such run nor a node that is gone must hide the output of the other tasks.
                if (tasks.size() > 1 && TaskOutput.isAbsent(e) && changesWhileRunning(reply, task)) {
                    continue;
                }
                if (tasks.size() == 1
                        || e.code() != ErrorCode.ERROR_CODE_UNAVAILABLE
                        || e.detail().getRetryable()) {
                    throw e;
                }
                context.err().println("ssctl: " + e.getMessage());
                whole = false;
            }
        }
        int latest = chosen.get(0).getAttempt();
        if (tasks.isEmpty() && latest > 1) {
            context.err()
                    .println("ssctl: attempt " + latest + " has not started; --attempt " + (latest - 1)
                            + " shows the one before");
        }
        context.out().flush();
    }

    /** Streams until the job, or the selected attempt, ends. The elements of an array are streamed one after another. */
    public void follow(TaskSelector choice) {
        try (DetachNotice notice = new DetachNotice(context, session)) {
            GetJobResponse reply = jobs.get(choice.job());
            Job job = reply.getJob();
            notice.observe(job);
            if (job.getStatus().hasArray()) {
                IndexSet.parse(job.getSpec().getArray().getIndices()).stream()
                        .mapToObj(index -> choice.withJob(job.getUid() + "_" + index))
                        .forEach(element -> follow(element, jobs.getPatiently(element.job())));
            } else {
                follow(choice, reply);
            }
        }
    }

    /** Streams tasks of a job of srun, which does not outlive its follower. Returns the follower, for its {@link #exitCode}. */
    public static OutputFollower followForSrun(CliContext context, Session session, String tasks) {
        OutputFollower follower = new OutputFollower(context, session, "", Role.SRUN);
        TaskSelector choice = TaskSelector.all(tasks).parsed();
        follower.follow(choice, follower.jobs.getPatiently(choice.job()));
        return follower;
    }

    /** Prints the output of one of several jobs, with its name before each line. With {@code follow}, streams it until the job ends. Returns whether it was whole. */
    public static boolean copyNamed(CliContext context, Session session, GetJobResponse job, boolean follow) {
        OutputFollower follower =
                new OutputFollower(context, session, job.getJob().getName(), Role.OBSERVER);
        TaskSelector all = TaskSelector.all(job.getJob().getUid());
        if (follow) {
            follower.follow(all, job);
        } else {
            follower.show(all, job);
        }
        return follower.whole;
    }

    public static boolean isFollowable(int tasks) {
        return tasks <= FOLLOWED_MAX;
    }

    public static void requireFollowable(int tasks, String advice) {
        if (!isFollowable(tasks)) {
            throw CliException.usage(tasks + " tasks (expected: at most " + FOLLOWED_MAX + "; " + advice + ")");
        }
    }

    private void follow(TaskSelector choice, GetJobResponse first) {
        // This maps each task to the first attempt that is still to be shown.
        Map<String, Integer> next = new HashMap<>();
        TaskCopies copies = new TaskCopies(context);
        PendingReason reason = new PendingReason(context);
        PollInterval interval = new PollInterval(POLL_INTERVAL_MAX);
        int printedAttempt = Integer.MAX_VALUE;
        for (GetJobResponse reply = first;
                !Thread.currentThread().isInterrupted();
                reply = jobs.getPatiently(choice.job())) {
            if (role == Role.SRUN
                    && reply.getTasksCount() > 0
                    && reply.getTasks(0).getAttempt() > printedAttempt) {
                throw CliException.refused("srun: the job was interrupted, so its output is incomplete: "
                        + reply.getJob().getStatus().getReason());
            }
            // A queued element of an array has no tasks yet.
            List<Task> tasks = reply.getTasksCount() == 0 ? List.of() : withAttempt(choice, chosen(choice, reply));
            startDue(choice, reply, tasks, next, copies);
            if (copies.count() == 0) {
                if (JobPhases.isFinished(reply.getJob())) {
                    return;
                }
                reason.observe(reply);
                context.pause().sleep(interval.next());
                continue;
            }
            // A task may start, or start again, while the others run on.
            List<TaskOutput> ended = role == Role.SRUN
                    ? copies.awaitAll()
                    : copies.awaitAny(copies.count() < tasks.size() ? Optional.of(RUNNING_POLL) : Optional.empty());
            for (TaskOutput output : ended) {
                whole &= output.isWhole();
                printedAttempt = output.hasPrintedOutput() ? output.attempt() : printedAttempt;
            }
            if (copies.count() == 0 && choice.attempt() != 0) {
                return;
            }
            interval.reset();
            reason = new PendingReason(context);
        }
    }

    /** Begins to copy the next attempt of each task that has one and is not being copied. */
    private void startDue(
            TaskSelector choice, GetJobResponse reply, List<Task> tasks, Map<String, Integer> next, TaskCopies copies) {
        boolean over = JobPhases.isFinished(reply.getJob());
        boolean begun = over || begun(reply);
        int current = reply.getJob().getStatus().getAttempt();
        boolean attached = role != Role.OBSERVER
                && reply.getJob().getSpec().getGroupsList().stream().anyMatch(TaskGroup::getAttached);
        // What starts later is new, and so is shown whole.
        OutputView shown = next.isEmpty() ? view : view.withoutTail();
        for (Task task : tasks) {
            String label = task.getGroup() + "/" + task.getIndex();
            int attempt = next.computeIfAbsent(label, _ -> role == Role.SUBMITTER ? 1 : attempt(choice, task));
            boolean started = attempt == task.getAttempt()
                    && !task.getNode().isEmpty()
                    && (GroupSize.independent(group(reply, task)) ? hasStarted(task) : begun);
            boolean due =
                    started || attempt < task.getAttempt() || (choice.attempt() != 0 && (over || attempt < current));
            if (due && !copies.has(label) && (choice.attempt() == 0 || attempt == choice.attempt())) {
                TaskOutput output = new TaskOutput(
                        context,
                        session,
                        new TaskOutput.Source(choice, task, attempt, true, prefix(task, tasks.size()), shown));
                copies.start(label, output, attached ? TaskOutput::copyAttached : TaskOutput::copy);
                next.put(label, attempt + 1);
            }
        }
    }

    private String prefix(Task task, int tasks) {
        return tasks == 1 ? owner : (owner.isEmpty() ? "" : owner + "/") + task.getGroup() + "/" + task.getIndex();
    }

    private static int attempt(TaskSelector choice, Task task) {
        return choice.attempt() == 0 ? TaskAttempts.shown(task) : choice.attempt();
    }

    /** Leaves out the tasks that have not reached the chosen attempt, unless none has. */
    private static List<Task> withAttempt(TaskSelector choice, List<Task> tasks) {
        List<Task> reached = tasks.stream()
                .filter(task -> task.getAttempt() >= choice.attempt())
                .toList();
        return reached.isEmpty() ? tasks : reached;
    }

    private static boolean changesWhileRunning(GetJobResponse reply, Task task) {
        return GroupSize.changesWhileRunning(group(reply, task));
    }

    private static TaskGroup group(GetJobResponse reply, Task task) {
        return reply.getJob().getSpec().getGroupsList().stream()
                .filter(group -> group.getName().equals(task.getGroup()))
                .findFirst()
                .orElse(TaskGroup.getDefaultInstance());
    }

    private static boolean hasStarted(Task task) {
        return task.getState() != TaskState.TASK_STATE_ALLOCATED && task.getState() != TaskState.TASK_STATE_STARTING;
    }

    /** A task has no output before it starts. Independent tasks, and those that have not joined a running gang, are not awaited. */
    private static boolean begun(GetJobResponse reply) {
        boolean running = reply.getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
        return reply.getTasksList().stream()
                .filter(task -> !GroupSize.independent(group(reply, task)))
                .allMatch(task -> task.getState() == TaskState.TASK_STATE_PENDING ? running : hasStarted(task));
    }

    private static List<Task> chosen(TaskSelector choice, GetJobResponse reply) {
        List<Task> tasks = choice.of(reply);
        requireFollowable(tasks.size(), "choose by JOB/GROUP/INDEX, --group or --index");
        return tasks;
    }
}
