package io.surestate.server.subsystem.job;

import com.google.protobuf.ByteString;
import io.surestate.api.JobGates;
import io.surestate.api.v1.FailureOutput;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobEvent;
import io.surestate.api.v1.JobStatus;
import io.surestate.statemachine.StateView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Reads the ends of output that a job keeps of its failed attempts. No client gets a control character of them.
 *
 * @param decryption returns the output of an event, unless its key is missing
 */
public record FailureOutputs(Function<JobEvent, Optional<ByteString>> decryption) {
    private static final int ATTEMPTS_MAX = 20;
    private static final int PAGE_EVENTS = 256;
    private static final Pattern COLOURS = Pattern.compile("\\e\\[[0-9;]*[mK]");
    private static final Pattern CONTROLS = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\n\\t]]");

    List<FailureOutput> of(StateView view, Job job) {
        JobStatus status = job.getStatus();
        if (!JobGates.hasRestarted(job)
                && status.getFailures() + status.getIgnoredFailures() + status.getSizingRetries() == 0) {
            return List.of();
        }
        Deque<JobEvent> newest = new ArrayDeque<>();
        for (int from = 0; from < status.getEvents(); from += PAGE_EVENTS) {
            view.history().events(job.getUid(), from, PAGE_EVENTS).stream()
                    .filter(JobEvent::hasOutputTail)
                    .forEach(newest::add);
            while (newest.size() > ATTEMPTS_MAX) {
                newest.remove();
            }
        }
        return newest.stream().map(this::show).toList();
    }

    private FailureOutput show(JobEvent event) {
        return FailureOutput.newBuilder()
                .setAttempt(event.getAttempt())
                .setTask(event.getTask())
                .setNode(event.getNode())
                .setText(decryption
                        .apply(event)
                        .map(output -> printable(output.toStringUtf8()))
                        .orElse("surestate: this output cannot be decrypted (expected: key "
                                + event.getOutputTail().getEncryptionKeyId() + " in secretKeyFile of all servers)"))
                .build();
    }

    /** A carriage return starts a line, so that it cannot hide earlier output. */
    static String printable(String output) {
        String lines = COLOURS.matcher(output).replaceAll("").replaceAll("\\r+\\n?", "\n");
        return CONTROLS.matcher(lines).replaceAll("?");
    }
}
