package io.surestate.command.follow;

import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.OutputSource;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.ReadOutputResponse;
import io.surestate.api.v1.Task;
import io.surestate.client.AnswerStream;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import io.surestate.manifest.Quantity;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** Copies the output of a task attempt, resuming at the last offsets after a disconnect. Not thread-safe. */
final class TaskOutput {
    private static final Duration REOPEN = Duration.ofMillis(500);

    /** The user is notified after this many failures in a row, which take about five seconds. */
    private static final int UNEXPLAINED_FAILURES = 10;

    /** A node that is not lost gets this many tries to deliver the rest of an attempt that is over. */
    private static final long FAILURES_MAX = JobWaiter.SILENCE_MAX.dividedBy(REOPEN);

    private final CliContext context;
    private final Session session;
    private final Source wanted;
    private final Cursor primary;
    private final Cursor stderr;

    /** This counts the failures since the last response. */
    private int failures;

    private boolean whole = true;
    private Optional<Acknowledger> acknowledger = Optional.empty();

    /**
     * Identifies the output to copy.
     *
     * @param follow says whether to stream until the attempt ends
     * @param prefix is shown in brackets before each line, unless it is empty
     */
    record Source(TaskSelector choice, Task task, int attempt, boolean follow, String prefix, OutputView view) {
        String label() {
            return task.getGroup() + "/" + task.getIndex();
        }

        boolean both() {
            return choice.sources().size() > 1;
        }
    }

    TaskOutput(CliContext context, Session session, Source wanted) {
        this.context = context;
        this.session = session;
        this.wanted = wanted;
        String prefix = wanted.prefix().isEmpty() ? "" : "[" + wanted.prefix() + "] ";
        boolean timestamps = wanted.view().timestamps();
        this.primary = new Cursor(wanted.choice().sources().get(0), new LineSink(context.out(), prefix, timestamps));
        this.stderr = new Cursor(OutputSource.OUTPUT_SOURCE_STDERR, new LineSink(context.err(), prefix, timestamps));
    }

    void copy() {
        try {
            copyAttempt();
        } finally {
            primary.sink.end();
            stderr.sink.end();
        }
    }

    /** Copies the output of a task that waits for this reader. */
    void copyAttached() {
        try (Acknowledger started = new Acknowledger(context, session, request())) {
            acknowledger = Optional.of(started);
            try {
                copy();
            } catch (RuntimeException failed) {
                started.detach();
                throw failed;
            }
        }
    }

    /** Returns whether nothing was missing. Each gap has been reported on standard error. */
    boolean isWhole() {
        return whole;
    }

    int attempt() {
        return wanted.attempt();
    }

    boolean hasPrintedOutput() {
        return primary.offset > 0;
    }

    /** Gives up if a followed attempt cannot be read to its end, so that following goes on with the next. */
    private void copyAttempt() {
        boolean over = false;
        while (true) {
            try {
                read();
                return;
            } catch (SurestateException e) {
                if (!wanted.follow() || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (e.category() != ErrorCategory.ERROR_CATEGORY_UNAVAILABLE) {
                    if (isAbsent(e) && isEarlierAttemptNotAskedFor()) {
                        return;
                    }
                    throw e;
                }
                if (over && (!e.detail().getRetryable() || failures >= FAILURES_MAX)) {
                    whole = false;
                    note("the rest of attempt " + wanted.attempt() + " cannot be read: "
                            + e.detail().getMessage());
                    return;
                }
                if (++failures == UNEXPLAINED_FAILURES) {
                    note("waiting for its output: " + e.detail().getMessage());
                }
                // An attempt that ended meanwhile is read once more.
                over = over();
            }
            context.pause().sleep(REOPEN);
        }
    }

    static boolean isAbsent(SurestateException refusal) {
        return refusal.code() == ErrorCode.ERROR_CODE_NOT_FOUND || refusal.code() == ErrorCode.ERROR_CODE_ILLEGAL_STATE;
    }

    /** Following passes through such attempts on its way to the latest, and may skip one that has left no output. */
    private boolean isEarlierAttemptNotAskedFor() {
        return wanted.choice().attempt() == 0
                && wanted.attempt() != wanted.task().getAttempt();
    }

    /**
     * A followed task that writes nothing looks the same as a request that never reached its agent, so the request is repeated, a last
     * time once the attempt is over.
     */
    private void read() {
        boolean running = wanted.follow();
        while (true) {
            try {
                readStream();
                return;
            } catch (TimeoutException silent) {
                if (!running) {
                    throw StreamTimeout.noAnswer(session, "output of " + wanted.label());
                }
                running = !over();
            }
        }
    }

    private void readStream() throws TimeoutException {
        primary.place();
        if (wanted.both()) {
            stderr.place();
        }
        Optional<Runnable> explanation =
                wanted.follow() ? Optional.empty() : Optional.of(() -> note("waiting for its node to answer"));
        try (AnswerStream<ReadOutputResponse> answers = session.stream(JobsGrpc.getReadOutputMethod(), request())) {
            boolean more = StreamTimeout.hasNext(session, answers, explanation);
            while (more) {
                ReadOutputResponse part = answers.next();
                failures = 0;
                (part.getSource() == stderr.source ? stderr : primary).write(part);
                more = wanted.follow() ? answers.hasNext() : StreamTimeout.hasNext(session, answers, explanation);
            }
        }
    }

    /** No more output can come from a superseded attempt, or from a finished job whose node is gone. */
    private boolean over() {
        GetJobResponse reply =
                new JobReader(context, session).getPatiently(wanted.choice().job());
        boolean superseded = reply.getTasksList().stream()
                .filter(task -> task.getGroup().equals(wanted.task().getGroup())
                        && task.getIndex() == wanted.task().getIndex())
                .anyMatch(task -> task.getAttempt() > wanted.attempt());
        return superseded || JobPhases.isFinished(reply.getJob());
    }

    private ReadOutputRequest request() {
        return ReadOutputRequest.newBuilder()
                .setTenant(session.tenant())
                .setJob(wanted.choice().job())
                .setGroup(wanted.task().getGroup())
                .setIndex(wanted.task().getIndex())
                .setAttempt(wanted.attempt())
                .setSource(primary.source)
                .setOffset(primary.offset)
                .setInterleave(wanted.both())
                .setStderrOffset(stderr.offset)
                .setFollow(wanted.follow())
                .setTimestamps(wanted.view().timestamps())
                .build();
    }

    private void note(String text) {
        context.err().println("ssctl: " + (wanted.prefix().isEmpty() ? wanted.label() : wanted.prefix()) + ": " + text);
    }

    /** Records how far one stream has been copied. */
    private final class Cursor {
        private final OutputSource source;
        private final LineSink sink;
        private long offset;
        private boolean placed;
        private boolean written;

        Cursor(OutputSource source, LineSink sink) {
            this.source = source;
            this.sink = sink;
        }

        /** Skips to the last lines, once, if only those are wanted. */
        void place() throws TimeoutException {
            if (!placed && wanted.view().tail().isPresent()) {
                ReadOutputRequest alone = request().toBuilder()
                        .setSource(source)
                        .clearInterleave()
                        .clearFollow()
                        .clearTimestamps()
                        .build();
                offset = LastLines.offset(session, alone, wanted.view().tail().getAsInt());
            }
            placed = true;
        }

        void write(ReadOutputResponse part) {
            if (!written && !part.getFile().isEmpty()) {
                note("its node is gone, so this is its output file " + Names.shown(part.getFile())
                        + ", which may have other attempts and tasks too");
            }
            if (part.getOffset() > offset) {
                whole = false;
                note(describeGap(part));
            }
            acknowledger.ifPresent(Acknowledger::startPrinting);
            sink.write(part.getData().toByteArray(), part.getTimeMillis());
            written = true;
            offset = Math.max(offset, part.getOffset() + part.getData().size());
            acknowledger.ifPresent(attached -> attached.printed(request()));
        }

        private String describeGap(ReadOutputResponse after) {
            String stream = "standard " + (source == OutputSource.OUTPUT_SOURCE_STDERR ? "error" : "output");
            return after.getData().isEmpty()
                    ? "a part of " + stream + " is lost, because the node could not store it"
                    : (offset == 0 ? "the first " : "the next ") + Quantity.formatBytes(after.getOffset() - offset)
                            + " of " + stream + " were deleted (retention.streamSize, or a full disk)";
        }
    }
}
