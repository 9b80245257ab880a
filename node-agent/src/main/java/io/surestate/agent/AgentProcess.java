package io.surestate.agent;

import io.surestate.agent.core.AgentCore;
import io.surestate.agent.core.BootClock;
import io.surestate.agent.output.OutputStreams;
import io.surestate.daemon.ServiceManager;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running agent: one thread polls its cores, another sends task output. Start and close once each. */
final class AgentProcess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AgentProcess.class);
    /** Benchmarks that compress time set a shorter one. */
    private static final long POLL_MILLIS = Math.max(1, Long.getLong("surestate.agentPollMillis", 100));

    private static final int FATAL_EXIT_CODE = 70;

    private final AgentThreads threads;
    private final BootClock clock;
    private final List<AgentCore> cores;
    private final Runnable afterPoll;
    private final OutputStreams output;
    private final List<AutoCloseable> owned;
    private volatile boolean hurried;
    private Optional<FakePower> power = Optional.empty();

    /**
     * @param afterPoll runs on the agent thread after each poll of the cores
     */
    AgentProcess(
            AgentThreads threads,
            BootClock clock,
            List<AgentCore> cores,
            Runnable afterPoll,
            OutputStreams output,
            List<AutoCloseable> owned) {
        this.threads = threads;
        this.clock = clock;
        this.cores = List.copyOf(cores);
        this.afterPoll = afterPoll;
        this.output = output;
        this.owned = List.copyOf(owned);
    }

    /** Lets files switch the simulated nodes. It must be called before the start. */
    void switchBy(FakePower files) {
        power = Optional.of(files);
    }

    /** Starts the poll loops; that of the cores also pings the systemd watchdog. */
    void start(ServiceManager manager) {
        Runnable round = () -> {
            guarded(this::poll);
            manager.beat();
        };
        threads.agent().execute(new PollLoop(threads.agent(), round, POLL_MILLIS, () -> hurried));
        threads.output()
                .execute(new PollLoop(threads.output(), () -> guarded(output::poll), POLL_MILLIS, () -> hurried));
    }

    private void poll() {
        power.ifPresent(nodes -> guarded(() -> nodes.poll(clock.nowMillis())));
        for (AgentCore core : cores) {
            guarded(() -> core.poll(clock.nowMillis()));
        }
        afterPoll.run();
        // Among thousands of simulated nodes, one always has news.
        hurried = cores.size() == 1 && cores.get(0).expectsChanges(clock.nowMillis());
    }

    /** An exception does not stop the loop; a JVM error does. */
    private static void guarded(Runnable round) {
        try {
            round.run();
        } catch (RuntimeException e) {
            LOG.error("Agent poll failed", e);
        } catch (Error e) {
            LOG.error("Fatal error in the agent", e);
            Runtime.getRuntime().halt(FATAL_EXIT_CODE);
        }
    }

    /** Leaves the tasks running. */
    @Override
    public void close() {
        try {
            threads.agent().submit(() -> cores.forEach(AgentCore::close)).get(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (java.util.concurrent.ExecutionException | TimeoutException e) {
            LOG.warn("Shutdown incomplete: {}", e.toString());
        }
        for (AutoCloseable part : owned) {
            try {
                part.close();
            } catch (Exception e) {
                LOG.warn("Shutdown incomplete: {}", e.toString());
            }
        }
        threads.end();
    }
}
