package io.surestate.sim.batch;

import io.surestate.scheduler.queue.JobQueue;
import io.surestate.scheduler.queue.ProcessorCapacity;
import io.surestate.scheduler.queue.QueuedJob;
import io.surestate.sim.Progress;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Replays one job log on an initially empty machine, in the simple model or under a user's scheduler. The servers'
 * scheduler runs in {@link io.surestate.sim.driver.ReplayDriver} instead. Single use. Jobs exist as objects only while pending or running.
 */
public final class BatchReplay {
    private static final int REPORT_EVERY = 1_024;

    /** After so many passes in which neither a job nor the log has advanced, the replay is stuck. */
    private static final int IDLE_PASSES_MAX = 10_000;

    private final EventOrder events;
    private final JobLog log;
    private final Progress progress;
    private final Dispatcher dispatcher;
    private final Measures measures;
    private final PriorityQueue<Run> running = new PriorityQueue<>();

    /** The seconds of work that each preempted job has left. */
    private final Map<Long, Long> unfinished = new HashMap<>();

    private long last;
    private int idlePasses;
    private int next;
    private long starts;
    private int ended;

    /**
     * Sets up a replay on processors that are only counted.
     *
     * @throws IllegalArgumentException a job is wider than the machine
     */
    public BatchReplay(ReplaySetting setting, JobLog log, Progress progress) {
        this(
                setting,
                new CountedMachine(new ProcessorCapacity(setting.processors(), setting.predictsEnds())),
                log,
                progress);
    }

    /**
     * Sets up a replay on a machine of the setting's processors, all of them free.
     *
     * @throws IllegalArgumentException a job is wider than the machine
     */
    public BatchReplay(ReplaySetting setting, Machine machine, JobLog log, Progress progress) {
        this(
                setting.events(),
                new QueueDispatcher(new JobQueue(setting.order(), setting.backfill()), machine),
                log,
                progress);
        if (machine.total() != setting.processors() || machine.free() != machine.total()) {
            throw new IllegalArgumentException("machine: " + machine.free() + " of " + machine.total()
                    + " processors free (expected: all of " + setting.processors() + ")");
        }
    }

    /**
     * Sets up a replay in which something else than the built-in queue starts the jobs.
     *
     * @throws IllegalArgumentException a job is wider than the machine
     */
    public BatchReplay(EventOrder events, Dispatcher dispatcher, JobLog log, Progress progress) {
        if (log.processorsMax() > dispatcher.total()) {
            throw new IllegalArgumentException(
                    "a job of " + log.processorsMax() + " processors never fits on " + dispatcher.total());
        }
        this.events = events;
        this.log = log;
        this.progress = progress;
        this.dispatcher = dispatcher;
        this.measures = new Measures(log.size(), dispatcher.total());
    }

    /** Plays everything. */
    public Replayed play() {
        while (next < log.size()
                || !running.isEmpty()
                || (dispatcher.pending() > 0 && dispatcher.wakeAt() < Long.MAX_VALUE)) {
            long now = Math.min(nextSubmission(), nextEnd());
            if (dispatcher.wakeAt() < now) {
                wake(dispatcher.wakeAt());
                continue;
            }
            idlePasses = 0;
            switch (events) {
                case TOGETHER -> together(now);
                case ONE_BY_ONE -> oneByOne(now);
                case REQUESTS_EXPIRE_FIRST -> {
                    expire(now);
                    oneByOne(now);
                }
            }
        }
        if (dispatcher.pending() > 0) {
            throw dispatcher.stuck();
        }
        progress.done(ended % REPORT_EVERY);
        return measures.result();
    }

    private long nextSubmission() {
        return next < log.size() ? log.submit(next) : Long.MAX_VALUE;
    }

    private long nextEnd() {
        Run first = running.peek();
        return first == null ? Long.MAX_VALUE : first.end;
    }

    private void wake(long now) {
        boolean advanced =
                now > last && (next < log.size() || running.stream().anyMatch(run -> run.left(now) < run.work));
        idlePasses = advanced ? 0 : idlePasses + 1;
        if (idlePasses > IDLE_PASSES_MAX) {
            throw dispatcher.stuck();
        }
        pass(now);
    }

    private void together(long now) {
        while (nextEnd() == now) {
            end(running.remove(), now);
        }
        while (nextSubmission() == now) {
            submit();
        }
        pass(now);
    }

    private void oneByOne(long now) {
        while (nextSubmission() == now) {
            submit();
            pass(now);
        }
        while (nextEnd() == now) {
            end(running.remove(), now);
            pass(now);
        }
    }

    /** Frees the processors of jobs whose requested time ends now, ahead of their end events. */
    private void expire(long now) {
        for (Run run : running) {
            if (run.end == now && run.start + run.job.requested() == now && !run.expired) {
                dispatcher.release(run.job, now);
                run.expired = true;
            }
        }
    }

    private void submit() {
        int job = next++;
        dispatcher.submit(
                QueuedJob.requesting(job, log.user(job), log.submit(job), log.requested(job), log.processors(job)));
    }

    private void end(Run run, long now) {
        if (!run.expired) {
            dispatcher.release(run.job, now);
        }
        long ran = log.run((int) run.job.id());
        dispatcher.ended(run.job, ran);
        measures.ended(run.job.submitted(), run.job.processors(), now, ran);
        if (++ended % REPORT_EVERY == 0) {
            progress.done(REPORT_EVERY);
        }
    }

    private void pass(long now) {
        last = now;
        Dispatcher.Pass pass = dispatcher.pass(now);
        for (QueuedJob job : pass.preempted()) {
            Run run = running.stream()
                    .filter(one -> one.job.id() == job.id())
                    .findAny()
                    .orElseThrow();
            running.remove(run);
            if (run.end == now) {
                // Only the order of simultaneous events let the pass come before the job's end.
                dispatcher.withdraw(job);
                run.expired = true;
                end(run, now);
            } else {
                unfinished.put(job.id(), run.left(now));
                measures.preempted();
            }
        }
        for (QueuedJob job : pass.started()) {
            Long left = unfinished.remove(job.id());
            long work = left == null ? log.run((int) job.id()) : left;
            long restart = left == null ? 0 : dispatcher.restartSeconds();
            running.add(new Run(job, now, now + restart + work, work, starts++));
        }
        measures.at(now, dispatcher.pending(), dispatcher.total() - dispatcher.free());
    }

    private static final class Run implements Comparable<Run> {
        private final QueuedJob job;
        private final long start;
        private final long end;
        private final long work;
        private final long order;
        private boolean expired;

        Run(QueuedJob job, long start, long end, long work, long order) {
            this.work = work;
            this.job = job;
            this.start = start;
            this.end = end;
            this.order = order;
        }

        /** Returns the seconds of work that are still to do. */
        long left(long now) {
            return Math.min(work, end - now);
        }

        @Override
        public int compareTo(Run other) {
            int byEnd = Long.compare(end, other.end);
            return byEnd != 0 ? byEnd : Long.compare(order, other.order);
        }
    }
}
