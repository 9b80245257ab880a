package io.surestate.agent.step.owner;

import io.surestate.agent.core.BootClock;
import io.surestate.agent.launch.TaskDirectory;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens for the sruns of all batch tasks of a node, on one thread that starts with the first of those tasks. Thread-safe. */
public final class StepServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StepServer.class);
    private static final long TICK_MILLIS = 100;

    /** The steps of a task may always take the first amount of the agent's heap, and more only within the other two. */
    private static final long GUARANTEED_BYTES = 128 << 10;

    private static final long TASK_BYTES_MAX = 28 << 20;
    private static final long NODE_BYTES_MAX = 36 << 20;

    private final Function<TaskDirectory, StepReaper> reapers;
    private final Supplier<String> commandService;
    private final SrunAllowance allowance;
    private final BootClock clock;
    private final Executor threads;
    private final Selector selector = Selector.open();
    private final Map<String, Served> tasks = new HashMap<>();
    private boolean started;

    public StepServer(
            Function<TaskDirectory, StepReaper> reapers,
            Supplier<String> commandService,
            SrunAllowance allowance,
            BootClock clock,
            Executor threads)
            throws IOException {
        this.reapers = reapers;
        this.commandService = commandService;
        this.allowance = allowance;
        this.clock = clock;
        this.threads = threads;
    }

    /** Becomes the owner of the steps of a task that is about to start. */
    public void add(TaskDirectory task, List<String> nodes) throws IOException {
        remove(task.id());
        new OwnerFiles(task).create(nodes);
        recover(task);
    }

    /** Takes over the steps that the previous agent has owned, if any. */
    public synchronized void recover(TaskDirectory task) throws IOException {
        OwnerFiles files = new OwnerFiles(task);
        if (!files.exist()) {
            return;
        }
        Served served = new Served(files);
        tasks.put(task.id(), served);
        if (served.steps.sruns() > 0) {
            allowance.recover(task.id());
        }
        files.bind(served.listener);
        served.listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT, (Runnable) served::accept);
        if (!started) {
            started = true;
            threads.execute(this::run);
        }
        served.wake();
    }

    /** Forgets a task that has ended. */
    void remove(String allocationId) throws IOException {
        Served served;
        synchronized (this) {
            served = tasks.remove(allocationId);
            if (served == null) {
                return;
            }
            allowance.forget(allocationId);
            served.disconnect();
        }
        selector.wakeup();
        served.reaper.close();
        served.files.delete();
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                selector.select(advance() ? TICK_MILLIS : 0);
                dispatch();
            }
        } catch (ClosedSelectorException stopped) {
            // The agent is stopping.
        } catch (IOException failed) {
            LOG.error("Steps cannot start until the agent restarts", failed);
        }
    }

    private synchronized void dispatch() {
        for (SelectionKey key : selector.selectedKeys()) {
            try {
                if (key.isValid()) {
                    ((Runnable) key.attachment()).run();
                }
            } catch (RuntimeException failed) {
                LOG.warn("Request of an srun failed", failed);
            }
        }
        selector.selectedKeys().clear();
    }

    /** Returns whether any task has an srun. */
    private synchronized boolean advance() {
        long now = clock.nowMillis();
        tasks.values().forEach(served -> served.advance(now));
        return tasks.values().stream().anyMatch(served -> served.steps.sruns() > 0);
    }

    /** Leaves the steps to the next agent. */
    @Override
    public synchronized void close() throws IOException {
        try (selector) {
            for (Served served : tasks.values()) {
                served.disconnect();
                served.reaper.close();
            }
            tasks.clear();
        }
    }

    private final class Served implements TaskSteps.Node {
        private final OwnerFiles files;
        private final StepReaper reaper;
        private final TaskSteps steps;
        private final ServerSocketChannel listener;
        private final AtomicBoolean woken = new AtomicBoolean();
        private long advancedMillis;
        private String failure = "";

        Served(OwnerFiles files) throws IOException {
            this.files = files;
            this.reaper = reapers.apply(files.task());
            this.steps = new TaskSteps(files, reaper, this);
            this.listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        }

        void accept() {
            try {
                SocketChannel channel = listener.accept();
                if (channel != null) {
                    steps.accept(new SrunConnection(channel, selector, steps::serve));
                }
            } catch (IOException failed) {
                report(failed);
            }
        }

        void advance(long now) {
            try {
                if (woken.getAndSet(false) || (steps.sruns() > 0 && now - advancedMillis >= TICK_MILLIS)) {
                    advancedMillis = now;
                    steps.advance();
                }
                allowance.update(files.task().id(), steps.sruns(), steps.running());
            } catch (IOException | RuntimeException failed) {
                report(failed);
            }
        }

        private void report(Exception failed) {
            if (!failure.equals(failed.toString())) {
                failure = failed.toString();
                LOG.warn("Steps of allocation {} are held up: {}", files.task().id(), failure);
            }
        }

        void disconnect() throws IOException {
            listener.close();
            steps.close();
        }

        @Override
        public long nowMillis() {
            return clock.nowMillis();
        }

        @Override
        public boolean admits(long bytes) {
            return bytes <= GUARANTEED_BYTES
                    || (bytes <= TASK_BYTES_MAX
                            && bytes
                                            + tasks.values().stream()
                                                    .filter(other -> other != this)
                                                    .mapToLong(other -> other.steps.bytes())
                                                    .sum()
                                    <= NODE_BYTES_MAX);
        }

        @Override
        public String commandService() {
            return commandService.get();
        }

        @Override
        public void wake() {
            woken.set(true);
            selector.wakeup();
        }
    }
}
