package io.surestate.agent.login;

import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EndCode;
import io.surestate.daemon.login.LoginSocket;
import io.surestate.tls.TlsStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the node's login socket for the first task of a Unix login, and keeps it open. It signs for any ordinary account, because
 * the servers accept a node's token only for an account that has a task there.
 */
public final class LoginStage implements TaskStage, AutoCloseable {
    public static final Path SOCKET = Path.of("/run/surestate-agent/login.sock");

    private static final Logger LOG = LoggerFactory.getLogger(LoginStage.class);

    private final Path path;
    private final Supplier<List<String>> servers;
    private final TlsStore tls;
    private final Executor worker;
    private Optional<LoginSocket> socket = Optional.empty();
    /** Agent thread only. */
    private boolean wanted;

    public LoginStage(Path path, Supplier<List<String>> servers, TlsStore tls, Executor worker) {
        this.path = path;
        this.servers = servers;
        this.tls = tls;
        this.worker = worker;
    }

    @Override
    public String name() {
        return "login";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_NETWORK_FAILED;
    }

    /** Commands wait at the socket that the previous agent process has left, also while this one has not heard from a server. */
    @Override
    public List<RecoveredTask> recover(List<KnownTask> launched) {
        if (Files.exists(path)) {
            open();
        }
        return List.of();
    }

    /** Tasks that the previous agent process has started need the socket again. */
    @Override
    public void follow(DesiredState desired) {
        if (!wanted && desired.getTasksList().stream().anyMatch(DesiredTask::getLogin)) {
            wanted = true;
            worker.execute(this::open);
        }
    }

    @Override
    public void prestart(Launch launch) {
        if (launch.task().getLogin()) {
            open();
        }
    }

    /** Most jobs call no command, so a failure does not keep a task from starting. */
    private synchronized void open() {
        try {
            if (socket.isEmpty()) {
                socket = Optional.of(LoginSocket.open(path, servers, tls));
                LOG.info("Login socket for commands inside jobs: {}", path);
            }
        } catch (IOException unusable) {
            LOG.warn("No login socket at {}, so commands inside jobs need a token: {}", path, unusable.toString());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (socket.isPresent()) {
            socket.get().close();
        }
    }
}
