package io.surestate.agent.output;

import com.google.protobuf.ByteString;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.surestate.agent.launch.TaskExec;
import io.surestate.api.StepExec;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.ExecEnd;
import io.surestate.api.v1.ExecOrder;
import io.surestate.api.v1.ExecOutput;
import io.surestate.api.v1.ExecRequest;
import io.surestate.api.v1.ExecResponse;
import io.surestate.api.v1.ExecStarted;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An exec session inside a task, with flow control on input and output. The command is killed when the client
 * disconnects.
 */
final class ExecSession implements ClientResponseObserver<ExecOutput, ExecRequest> {
    private static final Logger LOG = LoggerFactory.getLogger(ExecSession.class);
    private static final long CHECK_MILLIS = 10;
    /** Empty polls allowed after the command has exited; its children may keep the pipes open. */
    private static final int EMPTY_POLLS = 20;

    /** Each session of a step holds two such buffers for as long as it lasts. */
    private static final int READ_BYTES = 16 << 10;

    private static final int OUTPUTS = 2;
    private static final int SIGNAL_BASE = 128;
    private static final long KILL_MILLIS = 2_000;

    private final ExecOrder order;
    private final TaskExec entry;
    private final Executor threads;
    private final CountDownLatch copied = new CountDownLatch(OUTPUTS);
    private Optional<ClientCallStreamObserver<ExecOutput>> call = Optional.empty();
    private Optional<Process> process = Optional.empty();
    private boolean inputEnded;
    private boolean gone;

    ExecSession(ExecOrder order, TaskExec entry, Executor threads) {
        this.order = order;
        this.entry = entry;
        this.threads = threads;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<ExecOutput> observer) {
        call = Optional.of(observer);
        observer.disableAutoRequestWithInitial(1);
        observer.setOnReadyHandler(this::ready);
    }

    private synchronized void ready() {
        notifyAll();
    }

    /** The command's whole life. */
    void run() {
        try {
            send(ExecOutput.newBuilder());
            Process started = entry.enter(order.getAllocationId(), order.getStart());
            boolean noInput;
            synchronized (this) {
                process = Optional.of(started);
                noInput = inputEnded || !order.getStart().getInput();
            }
            respond(ExecResponse.newBuilder().setStarted(ExecStarted.getDefaultInstance()));
            copy(
                    started,
                    started.getInputStream(),
                    data -> ExecResponse.newBuilder().setOutput(data));
            copy(
                    started,
                    started.getErrorStream(),
                    data -> ExecResponse.newBuilder().setError(data));
            if (noInput) {
                started.getOutputStream().close();
            }
            while (!started.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                if (isGone()) {
                    kill(started);
                }
            }
            copied.await();
            end(entry.exitCode(order.getAllocationId(), order.getStart(), started.exitValue()));
        } catch (IOException | IllegalStateException e) {
            refuse(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            process.ifPresent(entry::kill);
            Thread.currentThread().interrupt();
        }
    }

    private void copy(Process from, InputStream stream, Function<ByteString, ExecResponse.Builder> form) {
        threads.execute(() -> {
            try {
                if (StepExec.isRepeatable(order.getStart())) {
                    pumpToEnd(stream, form);
                } else {
                    pump(from, stream, form);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                copied.countDown();
            }
        });
    }

    /** Copies a stream that no child of the command keeps open, which needs no polling. */
    private void pumpToEnd(InputStream stream, Function<ByteString, ExecResponse.Builder> form)
            throws InterruptedException {
        byte[] buffer = new byte[READ_BYTES];
        try {
            int length = stream.read(buffer);
            while (length > 0 && respond(form.apply(ByteString.copyFrom(buffer, 0, length)))) {
                length = stream.read(buffer);
            }
        } catch (IOException killed) {
            LOG.debug("Exec output closed: allocation={}", order.getAllocationId());
        }
    }

    /** Never waits within a read, which nothing could end. */
    private void pump(Process from, InputStream stream, Function<ByteString, ExecResponse.Builder> form)
            throws InterruptedException {
        int emptyPolls = 0;
        while (emptyPolls < EMPTY_POLLS) {
            ByteString data = refresh(stream);
            if (!data.isEmpty()) {
                emptyPolls = 0;
                if (!respond(form.apply(data))) {
                    return;
                }
            } else if (from.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                emptyPolls++;
                TimeUnit.MILLISECONDS.sleep(CHECK_MILLIS / 2);
            }
        }
    }

    /** What is there now. The stream is closed for a moment while what is left in it after the command's end is put aside. */
    private static ByteString refresh(InputStream stream) {
        try {
            int available = Math.min(stream.available(), AgentLimits.EXEC_CHUNK_BYTES_MAX);
            return available == 0 ? ByteString.EMPTY : ByteString.copyFrom(stream.readNBytes(available));
        } catch (IOException closed) {
            return ByteString.EMPTY;
        }
    }

    private void end(int exitCode) throws InterruptedException {
        boolean killed = exitCode > SIGNAL_BASE && entry.over(order.getAllocationId());
        respond(ExecResponse.newBuilder()
                .setEnd(ExecEnd.newBuilder()
                        .setExitCode(exitCode)
                        .setReason(killed ? "the task ended, and the command with it" : "")));
        synchronized (this) {
            if (!gone) {
                call.orElseThrow().onCompleted();
            }
        }
    }

    /** It is not run. */
    synchronized void refuse(String error) {
        if (!gone) {
            gone = true;
            call.orElseThrow()
                    .onNext(ExecOutput.newBuilder()
                            .setStreamId(order.getStreamId())
                            .setError(error)
                            .build());
            call.orElseThrow().onCompleted();
        }
    }

    private boolean respond(ExecResponse.Builder response) throws InterruptedException {
        return send(ExecOutput.newBuilder().setResponse(response));
    }

    /** Waits until the other side takes it; false if nobody will. */
    private synchronized boolean send(ExecOutput.Builder message) throws InterruptedException {
        while (!gone && !call.orElseThrow().isReady()) {
            wait();
        }
        if (!gone) {
            call.orElseThrow().onNext(message.setStreamId(order.getStreamId()).build());
        }
        return !gone;
    }

    private synchronized boolean isGone() {
        return gone;
    }

    private void kill(Process running) throws InterruptedException {
        entry.terminate(running);
        if (!running.waitFor(KILL_MILLIS, TimeUnit.MILLISECONDS)) {
            entry.kill(running);
        }
    }

    @Override
    public void onNext(ExecRequest message) {
        threads.execute(() -> {
            Optional<Process> running;
            synchronized (this) {
                running = process;
                inputEnded |= message.getInputEnd();
            }
            running.ifPresent(started -> feed(started.getOutputStream(), message));
            synchronized (this) {
                if (!gone) {
                    call.orElseThrow().request(1);
                }
            }
        });
    }

    /** A command that reads no more is left to end as it likes. */
    private void feed(OutputStream input, ExecRequest message) {
        try {
            if (message.getInputEnd()) {
                input.close();
            } else {
                message.getInput().writeTo(input);
                input.flush();
            }
        } catch (IOException closed) {
            LOG.debug("Exec input closed: allocation={}", order.getAllocationId());
        }
    }

    @Override
    public synchronized void onError(Throwable failure) {
        gone = true;
        notifyAll();
    }

    @Override
    public synchronized void onCompleted() {
        gone = true;
        notifyAll();
    }
}
