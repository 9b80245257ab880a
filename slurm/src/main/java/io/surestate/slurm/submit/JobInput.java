package io.surestate.slurm.submit;

import com.google.protobuf.ByteString;
import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Job;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.slurm.job.SlurmState;
import io.surestate.slurm.options.JobOption;
import io.surestate.slurm.options.SlurmOptions;
import io.surestate.slurm.step.InputChunks;
import io.surestate.slurm.step.InputFeed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/** Forwards the input of an srun outside a job to the job that it submitted. Thread-safe. */
public final class JobInput {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final CliContext context;
    private final InputChunks chunks;
    private final CompletableFuture<RuntimeException> failure = new CompletableFuture<>();

    private JobInput(CliContext context, InputChunks chunks) {
        this.context = context;
        this.chunks = chunks;
    }

    /** Returns whether {@code --input} names a file of this host, as opposed to tasks or to files on the nodes. */
    public static boolean isLocalFile(String mode) {
        return !mode.matches("all|none|-|[0-9]+|.*%.*");
    }

    /** Opens the input, or returns empty if there is nothing to forward. */
    public static Optional<JobInput> open(CliContext context, SlurmOptions options) {
        String mode = options.get(JobOption.INPUT).orElse("all");
        if (options.has(JobOption.PTY)
                || options.has(JobOption.TEST_ONLY)
                || mode.equals("none")
                || mode.contains("%")) {
            return Optional.empty();
        }
        InputChunks chunks =
                isLocalFile(mode) ? InputChunks.ofFile(context, Path.of(mode)) : InputChunks.ofStandardInput(context);
        return chunks.whole().filter(ByteString::isEmpty).isPresent()
                ? Optional.empty()
                : Optional.of(new JobInput(context, chunks));
    }

    /** Returns at once. If the input cannot be delivered, the job is cancelled. */
    public void forward(Session session, Job job, SlurmSubmission submission) {
        background(job, submission, () -> {
            ByteString first = chunks.next();
            Job running = await(job, submission, now -> SlurmState.of(now) == SlurmState.RUNNING);
            background(job, submission, () -> failIfRestarted(running, submission));
            ExecStart script = ExecStart.newBuilder()
                    .setTenant(job.getTenant())
                    .setJob(job.getUid())
                    .setGroup("main")
                    .build();
            InputFeed.sendAll(
                    context,
                    0,
                    first,
                    chunks::next,
                    List.of(InputFeed.remote(context, session, script, StepProtocol.SCRIPT_INPUT_ID)));
        });
    }

    private void failIfRestarted(Job running, SlurmSubmission submission) {
        int attempt = running.getStatus().getAttempt();
        if (await(running, submission, now -> now.getStatus().getAttempt() != attempt)
                        .getStatus()
                        .getAttempt()
                != attempt) {
            throw CliException.refused("srun: the job was interrupted, and its input cannot be read again");
        }
    }

    /** Waits until the job meets the condition or has finished, and returns it. */
    private Job await(Job job, SlurmSubmission submission, Predicate<Job> condition) {
        while (true) {
            Optional<Job> now = submission
                    .poll(job)
                    .filter(seen -> condition.test(seen) || SlurmState.of(seen).isFinal());
            if (now.isPresent()) {
                return now.get();
            }
            context.pause().sleep(POLL_INTERVAL);
        }
    }

    private void background(Job job, SlurmSubmission submission, Runnable work) {
        context.threads()
                .newThread(() -> {
                    try {
                        work.run();
                    } catch (RuntimeException failed) {
                        failure.complete(
                                failed instanceof CompletionException
                                                && failed.getCause() instanceof RuntimeException cause
                                        ? cause
                                        : failed);
                        cancel(job, submission);
                    }
                })
                .start();
    }

    private void cancel(Job job, SlurmSubmission submission) {
        try {
            submission.cancel(job, "its input could not be forwarded");
        } catch (RuntimeException failed) {
            // The cancellation also fails when srun has ended meanwhile and closed the session.
            failure.join().addSuppressed(failed);
        }
    }

    /** Throws what made it cancel the job, if anything did. */
    public void rethrowFailure() {
        if (failure.isDone()) {
            throw failure.join();
        }
    }
}
