package io.surestate.cli.quickstart;

import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.OutputSource;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.ReadOutputResponse;
import io.surestate.api.v1.Task;
import io.surestate.cli.local.Poller;
import io.surestate.client.AnswerStream;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.manifest.dialect.EnumNames;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Monitors the quickstart's job and reports each committed checkpoint. Not thread-safe. */
final class JobMonitor {
    private static final Duration STEP_MAX = Duration.ofMinutes(1);
    private static final int FIRST_LINE_BYTES = 200;
    private static final Pattern FIRST_LINE = Pattern.compile("attempt [0-9]+ begins at ([0-9]+)\n");

    private final Session session;
    private final String uid;
    private final Poller until;
    private final StepPrinter steps;
    private long reported;
    private long lastOfFirstAttempt;

    JobMonitor(Session session, String uid, Poller until, StepPrinter steps) {
        this.session = session;
        this.uid = uid;
        this.until = until;
        this.steps = steps;
    }

    String uid() {
        return uid;
    }

    /** Waits until the whole gang runs in this attempt. */
    void awaitRunning(int attempt) {
        until.found(
                "the gang running in attempt " + attempt,
                STEP_MAX,
                () -> poll().filter(seen -> seen.getJob().getStatus().getAttempt() == attempt
                        && phase(seen) == JobPhase.JOB_PHASE_RUNNING
                        && seen.getTasksList().stream().allMatch(task -> task.getPid() > 0)));
    }

    /** Waits for a committed checkpoint beyond {@code step}. */
    void awaitCheckpoint(long step) {
        until.found(
                "a committed checkpoint beyond " + step,
                STEP_MAX,
                () -> poll().filter(seen -> committed(seen.getJob()) > step));
    }

    /** Waits for the job to finish and returns its result. */
    JobPhase awaitEnd() {
        return phase(until.found(
                "the job's end",
                STEP_MAX,
                () -> poll().filter(seen -> switch (phase(seen)) {
                    case JOB_PHASE_SUCCEEDED, JOB_PHASE_FAILED, JOB_PHASE_CANCELLED -> true;
                    default -> false;
                })));
    }

    void expectAttempt(int attempt) {
        int now = now().getJob().getStatus().getAttempt();
        if (now != attempt) {
            throw CliException.refused(
                    "UNEXPECTED_RESULT: the job is in attempt " + now + " (expected: " + attempt + ")");
        }
    }

    /** Newest committed step. */
    long checkpoint() {
        return committed(now().getJob());
    }

    /** Newest committed step of the first attempt; a checkpoint in flight when a node died may still count. */
    long lastOfFirstAttempt() {
        return lastOfFirstAttempt;
    }

    /** The one node that all of them run on. */
    String node() {
        List<String> nodes =
                now().getTasksList().stream().map(Task::getNode).distinct().toList();
        if (nodes.size() != 1) {
            throw CliException.refused("UNEXPECTED_RESULT: the gang runs on " + nodes + " (expected: one node)");
        }
        return nodes.get(0);
    }

    /** Returns the count at which all tasks of the latest attempt started, read from their output. */
    long firstCount() {
        GetJobResponse seen = now();
        List<Long> counts = seen.getTasksList().stream()
                .map(task -> until.found("output of " + task.getGroup() + "/" + task.getIndex(), STEP_MAX, () -> {
                    poll();
                    return firstLine(task);
                }))
                .distinct()
                .toList();
        if (counts.size() != 1) {
            throw CliException.refused(
                    "UNEXPECTED_RESULT: the members began at " + counts + " (expected: the same count)");
        }
        return counts.get(0);
    }

    private Optional<Long> firstLine(Task task) {
        ReadOutputRequest request = ReadOutputRequest.newBuilder()
                .setJob(uid)
                .setGroup(task.getGroup())
                .setIndex(task.getIndex())
                .setAttempt(task.getAttempt())
                .setSource(OutputSource.OUTPUT_SOURCE_STDOUT)
                .build();
        StringBuilder text = new StringBuilder();
        try (AnswerStream<ReadOutputResponse> parts = session.stream(JobsGrpc.getReadOutputMethod(), request)) {
            while (text.length() < FIRST_LINE_BYTES && parts.hasNext()) {
                text.append(parts.next().getData().toString(StandardCharsets.UTF_8));
            }
        }
        Matcher line = FIRST_LINE.matcher(text);
        return line.lookingAt() ? Optional.of(Long.parseLong(line.group(1))) : Optional.empty();
    }

    private GetJobResponse now() {
        return until.found("the job", STEP_MAX, this::poll);
    }

    private Optional<GetJobResponse> poll() {
        GetJobRequest request = GetJobRequest.newBuilder().setJob(uid).build();
        GetJobResponse seen = session.call(JobsGrpc.getGetJobMethod(), request);
        long step = committed(seen.getJob());
        if (seen.getJob().getStatus().getCheckpoint().getAttempt() == 1) {
            lastOfFirstAttempt = step;
        }
        if (step > reported) {
            reported = step;
            String phase = EnumNames.shortName(phase(seen).getValueDescriptor());
            steps.report("  " + phase.toLowerCase(Locale.ROOT) + ", checkpoint " + step + " committed");
        }
        return Optional.of(seen);
    }

    private static JobPhase phase(GetJobResponse seen) {
        return seen.getJob().getStatus().getPhase();
    }

    private static long committed(Job job) {
        return job.getStatus().getCheckpoint().getStep();
    }
}
