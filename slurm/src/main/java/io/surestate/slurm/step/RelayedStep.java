package io.surestate.slurm.step;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.surestate.api.StepProtocol;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.OutputClosedException;
import io.surestate.command.connect.Session;
import io.surestate.command.script.CallerLimits;
import io.surestate.slurm.batch.PropagatedLimits;
import io.surestate.slurm.batch.SbatchOptions;
import io.surestate.slurm.options.SlurmOptions;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;

/**
 * Serves one srun of the {@link StepRelay}, which has taken its CPUs and its number, and records its start and end itself.
 *
 * <p>The relay sends {@link StepProtocol#RELAY_READY}. srun sends the step's number and the index of its node, and then its {@code
 * /proc/self/limits}, the plan and the input, each after its length. All numbers have four bytes. Any further byte, or the end of the
 * connection, stops the task. The relay sends frames of a type, a length and a payload, of which the last has the exit code.
 */
final class RelayedStep {
    private static final int PART_BYTES_MAX = 16 << 20;

    private final CliContext context;
    private final Session session;
    private final JobAllocation job;
    private final SocketChannel srun;
    private volatile boolean ended;

    RelayedStep(CliContext relay, Session session, JobAllocation job, SocketChannel srun) {
        this.session = session;
        this.job = job;
        this.srun = srun;
        this.context = new CliContext(
                relay.in(),
                stream(StepProtocol.RELAY_OUTPUT),
                stream(StepProtocol.RELAY_ERROR),
                relay.environment(),
                relay.home(),
                relay.time(),
                relay.pause(),
                relay.threads(),
                false,
                () -> false,
                relay.random(),
                relay.caller());
    }

    /** Returns when the task has ended, or has been asked to. */
    void run() {
        try (srun) {
            srun.write(UTF_8.encode(StepProtocol.RELAY_READY));
            int number = read(Integer.BYTES).getInt();
            StepJournal journal = new StepJournal(job, number, job.stepId(number), context.time());
            JobAllocation.Host host = job.hosts().get(read(Integer.BYTES).getInt());
            ByteString plan = fields(host, readPart().toStringUtf8()).concat(readPart());
            runTask(journal, new RemoteTasks(context, session, job, host, journal.id()), plan, readPart());
        } catch (IOException srunGone) {
            // No task has been started.
        }
    }

    /** Returns the fields of the plan that srun leaves to the relay. */
    private ByteString fields(JobAllocation.Host host, String limits) {
        return ByteString.copyFromUtf8(String.join(
                "\0",
                PlannedStep.runningSteps(LockedSlots.runningSteps(job)),
                "limits "
                        + PropagatedLimits.of(
                                CallerLimits.parse("", limits, Map.of()), new SlurmOptions(SbatchOptions.SRUN)),
                "variable SLURM_STEP_NODELIST=" + host.address(),
                ""));
    }

    private void runTask(StepJournal journal, RemoteTasks task, ByteString plan, ByteString input) {
        context.threads().newThread(() -> stopOnRequest(task)).start();
        int code = ExitCode.REFUSED;
        ControlRelay control = ControlRelay.start(context, journal, List.of(task));
        try (control) {
            code = task.run(
                    plan,
                    input,
                    new RemoteOutput(context.out(), context.err(), job.hosts().size()));
        } catch (SurestateException refused) {
            context.err().println("srun: " + task.name() + ": " + refused.getMessage());
            task.stop();
        } catch (OutputClosedException srunGone) {
            task.stop();
        }
        ended = true;
        try {
            send(StepProtocol.RELAY_EXIT, UTF_8.encode(Integer.toString(code)));
        } catch (IOException srunGone) {
            // An srun that was killed has not recorded the end.
            if (journal.isRunning()) {
                journal.keepDirectory();
                journal.cancel();
                journal.end(code);
            }
        }
    }

    private void stopOnRequest(RemoteTasks task) {
        try {
            read(1);
        } catch (IOException closed) {
            // Either srun is gone, or the task has ended.
        }
        if (!ended) {
            task.stop();
        }
    }

    private ByteString readPart() throws IOException {
        int length = read(Integer.BYTES).getInt();
        if (length < 0 || length > PART_BYTES_MAX) {
            throw new IOException("a part of " + length + " bytes");
        }
        return ByteString.copyFrom(read(length));
    }

    private ByteBuffer read(int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (srun.read(bytes) < 0) {
                throw new EOFException();
            }
        }
        return bytes.flip();
    }

    private synchronized void send(String type, ByteBuffer payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(1 + Integer.BYTES + payload.remaining())
                .put(type.getBytes(UTF_8))
                .putInt(payload.remaining())
                .put(payload)
                .flip();
        while (frame.hasRemaining()) {
            srun.write(frame);
        }
    }

    private PrintStream stream(String type) {
        return new PrintStream(
                new OutputStream() {
                    @Override
                    public void write(int one) throws IOException {
                        write(new byte[] {(byte) one}, 0, 1);
                    }

                    @Override
                    public void write(byte[] bytes, int from, int count) throws IOException {
                        send(type, ByteBuffer.wrap(bytes, from, count));
                    }
                },
                true,
                UTF_8);
    }
}
