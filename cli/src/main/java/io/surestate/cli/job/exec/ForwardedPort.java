package io.surestate.cli.job.exec;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.surestate.api.limits.AgentLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ExecResponse;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.GetJobRequest;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.TaskState;
import io.surestate.client.ExecCall;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.exec.RemoteCommand;
import io.surestate.daemon.LoopbackPeers;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** A local port whose connections lead to one port of a task. Each connection has two threads. */
final class ForwardedPort {
    private static final Set<ErrorCode> PERMANENT = Set.of(
            ErrorCode.ERROR_CODE_NOT_FOUND,
            ErrorCode.ERROR_CODE_PERMISSION_DENIED,
            ErrorCode.ERROR_CODE_UNAUTHENTICATED);

    private final CliContext context;
    private final Session session;
    private final ExecStart target;
    private final Consumer<RuntimeException> onFailure;
    /** Further connections wait in the listener's backlog. */
    private final Semaphore places = new Semaphore(AgentLimits.FORWARDS_PER_NODE_MAX / 2);

    private final LoopbackPeers peers = LoopbackPeers.ofThisProcess();

    private Optional<ServerSocket> listener = Optional.empty();

    /** @param onFailure told when no further connection can succeed */
    ForwardedPort(CliContext context, Session session, ExecStart target, Consumer<RuntimeException> onFailure) {
        this.context = context;
        this.session = session;
        this.target = target;
        this.onFailure = onFailure;
    }

    /** Returns the local port, which is a free one for 0. */
    int listen(String address, int port) {
        try {
            ServerSocket socket = new ServerSocket();
            listener = Optional.of(socket);
            socket.bind(new InetSocketAddress(address, port));
            context.threads().newThread(() -> accept(socket)).start();
            return socket.getLocalPort();
        } catch (IOException failed) {
            throw CliException.refused("cannot listen on " + address + " port " + port + ": " + failed.getMessage()
                    + " (expected: a free port; :" + target.getPort() + " chooses one)");
        }
    }

    private void accept(ServerSocket socket) {
        try {
            while (true) {
                places.acquireUninterruptibly();
                Socket client = socket.accept();
                context.threads()
                        .newThread(() -> admit(client, socket.getInetAddress().isLoopbackAddress()))
                        .start();
            }
        } catch (IOException failed) {
            onFailure.accept(CliException.refused("cannot accept connections: " + failed.getMessage()));
        }
    }

    /** A port on loopback is for its owner, and not for the other people of a shared host. */
    private void admit(Socket client, boolean isPrivate) {
        try (client) {
            Optional<String> stranger = isPrivate
                    ? peers.stranger(client.getLocalSocketAddress(), client.getRemoteSocketAddress())
                    : Optional.empty();
            if (stranger.isPresent()) {
                context.err()
                        .println("ssctl: refused a connection of " + stranger.get() + " (expected: " + peers.served()
                                + ")");
            } else {
                serve(client);
            }
        } catch (IOException closedByClient) {
            // Browsers drop connections all the time.
        } finally {
            places.release();
        }
    }

    private void serve(Socket client) throws IOException {
        try (ExecCall call = session.exec(target)) {
            client.setTcpNoDelay(true);
            context.threads().newThread(() -> send(client, call)).start();
            receive(call, client.getOutputStream());
        } catch (SurestateException refused) {
            // A node that forwards too many connections has the same code as a task that has ended.
            if (PERMANENT.contains(refused.code())
                    || (refused.code() == ErrorCode.ERROR_CODE_ILLEGAL_STATE && taskHasEnded())) {
                onFailure.accept(refused);
            } else if (!(refused.getCause() instanceof StatusRuntimeException status
                    && status.getStatus().getCode() == Status.Code.CANCELLED)) {
                context.err().println("ssctl: " + refused.detail().getMessage());
            }
        }
    }

    private boolean taskHasEnded() {
        GetJobRequest request = GetJobRequest.newBuilder()
                .setTenant(target.getTenant())
                .setJob(target.getJob())
                .build();
        try {
            return session.call(JobsGrpc.getGetJobMethod(), request).getTasksList().stream()
                    .filter(task -> target.getGroup().isEmpty()
                            || (task.getGroup().equals(target.getGroup()) && task.getIndex() == target.getIndex()))
                    .filter(task -> target.getNode().isEmpty() || task.getNode().equals(target.getNode()))
                    .noneMatch(task -> task.getState() == TaskState.TASK_STATE_RUNNING);
        } catch (SurestateException unknown) {
            return PERMANENT.contains(unknown.code());
        }
    }

    private static void send(Socket client, ExecCall call) {
        try {
            RemoteCommand.send(client.getInputStream(), call);
            call.endInput();
        } catch (IOException reset) {
            call.close();
        }
    }

    private void receive(ExecCall call, OutputStream to) throws IOException {
        ByteString errors = ByteString.EMPTY;
        ExecResponse answer = call.next();
        while (!answer.hasEnd()) {
            answer.getOutput().writeTo(to);
            errors = errors.size() < AgentLimits.EXEC_CHUNK_BYTES_MAX ? errors.concat(answer.getError()) : errors;
            answer = call.next();
        }
        if (answer.getEnd().getExitCode() != 0) {
            context.err()
                    .print(("ssctl: " + errors.toStringUtf8() + answer.getEnd().getReason()).strip() + "\n");
        }
    }

    void close() {
        try {
            if (listener.isPresent()) {
                listener.get().close();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
