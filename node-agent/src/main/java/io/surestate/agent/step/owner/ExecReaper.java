package io.surestate.agent.step.owner;

import com.google.common.base.Suppliers;
import io.surestate.agent.launch.Journal;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.agent.launch.TaskExec;
import io.surestate.api.StepProtocol;
import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.OwnerProtocol;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.ExecResponse;
import io.surestate.api.v1.ExecStart;
import io.surestate.client.ClusterClient;
import io.surestate.client.ExecCall;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@code surestate-step reap} in the tasks of a job. It reaches other nodes as srun does, with no more than the job's rights. Thread-safe. */
public final class ExecReaper implements StepReaper {
    private static final Logger LOG = LoggerFactory.getLogger(ExecReaper.class);
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(10);

    private final TaskDirectory directory;
    private final TaskExec local;
    private final Function<DesiredTask, ClusterClient> connect;
    private final Executor threads;
    private final Supplier<DesiredTask> task = Suppliers.memoize(this::readTask);
    private Optional<ClusterClient> client = Optional.empty();
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private boolean closed;

    public ExecReaper(
            TaskDirectory directory, TaskExec local, Function<DesiredTask, ClusterClient> connect, Executor threads) {
        this.directory = directory;
        this.local = local;
        this.connect = connect;
        this.threads = threads;
    }

    private DesiredTask readTask() {
        try {
            return Journal.read(directory).orElseThrow().task();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public CompletableFuture<Boolean> reap(StepOwner.Question question, boolean settled) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return question instanceof StepOwner.Delegated delegated
                                ? hasEnded(delegated)
                                : reapNow((StepOwner.Remains) question, settled);
                    } catch (IOException | RuntimeException failed) {
                        if (!hasWarned.getAndSet(true)) {
                            LOG.warn(
                                    "A step keeps its slots until its node answers: allocation={} {}: {}",
                                    directory.id(),
                                    question,
                                    failed.toString());
                        }
                        return false;
                    }
                },
                threads);
    }

    private boolean hasEnded(StepOwner.Delegated step) throws IOException {
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        runThere(command(target(step.origin()), "ask", "owner", step.ticket() + " " + OwnerProtocol.PROBE), answer);
        return answer.toString(StandardCharsets.US_ASCII).strip().equals(OwnerProtocol.ENDED);
    }

    private boolean reapNow(StepOwner.Remains remains, boolean settled) throws IOException {
        // A job that is being stopped takes no commands, but its script may still start a step to clean up.
        if (local.over(directory.id())) {
            return settled;
        }
        Allocation own = task.get().getAllocation();
        String step = OwnerProtocol.stepId(
                own.getTask().getGroup(), Integer.toString(own.getTask().getIndex()), remains.step());
        ExecStart target = target(remains.slots());
        if (target.getNode().equals(own.getNode())
                || (target.getGroup().equals(own.getTask().getGroup())
                        && target.getIndex() == own.getTask().getIndex())) {
            return runHere(command(target, "reap", step)) == StepProtocol.REAPED;
        }
        return runThere(command(target, "reap", step), new ByteArrayOutputStream()) == StepProtocol.REAPED;
    }

    private ExecStart target(NodeSlots slots) throws IOException {
        ExecStart.Builder start = ExecStart.newBuilder()
                .setTenant(task.get().getTenant())
                .setJob(task.get().getAllocation().getTask().getJobUid());
        return slots.group().isEmpty()
                ? start.setNode(new OwnerFiles(directory).nodes().get(slots.node()))
                        .build()
                : start.setGroup(slots.group()).setIndex(slots.task()).build();
    }

    private static ExecStart command(ExecStart target, String... words) {
        return target.toBuilder()
                .addCommand(StepProtocol.STEP_PROGRAM)
                .addAllCommand(List.of(words))
                .build();
    }

    private int runHere(ExecStart start) throws IOException {
        Process process = local.enter(directory.id(), start);
        process.getOutputStream().close();
        return process.onExit().join().exitValue();
    }

    /** Keeps the first piece of the output, and returns the exit code. */
    private int runThere(ExecStart start, ByteArrayOutputStream output) {
        try (ExecCall call = client().exec(start, OPEN_TIMEOUT)) {
            ExecResponse answer = call.next();
            while (!answer.hasEnd()) {
                if (output.size() == 0) {
                    output.writeBytes(answer.getOutput().toByteArray());
                }
                answer = call.next();
            }
            return answer.getEnd().getExitCode();
        }
    }

    private synchronized ClusterClient client() {
        if (client.isEmpty() && !closed) {
            client = Optional.of(connect.apply(task.get()));
        }
        return client.orElseThrow();
    }

    @Override
    public synchronized void close() {
        closed = true;
        client.ifPresent(ClusterClient::close);
    }
}
