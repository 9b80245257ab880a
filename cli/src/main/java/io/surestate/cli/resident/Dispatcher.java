package io.surestate.cli.resident;

import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.random.RandomGenerator;

/** Runs the commands of clients, each on a thread of its own, within the limits of their accounts. Thread-safe. */
final class Dispatcher {
    /** Each may buffer some megabytes of input. Further ones run in their own processes. */
    static final int ATTACHED_MAX = 32;

    /** The slots of their job usually allow fewer steps. */
    static final int STEPS_MAX = 2_048;
    /** A short command ends when so many ticks have found it waiting for its client, which may be suspended. */
    static final int CLIENT_TICKS_MAX = 90;

    private final Host host;
    private final Admission<Call> admission = new Admission<>();
    private final MemoryBudget memory = new MemoryBudget();
    private final ConnectionPool connections = new ConnectionPool(System::nanoTime);
    private final ListingTurns turns =
            new ListingTurns(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), System::nanoTime);
    private final Set<Call> running = new HashSet<>();
    private long activeNanos = System.nanoTime();
    private boolean hasServed;
    private boolean closing;

    Dispatcher(Host host) {
        this.host = host;
    }

    synchronized void admit(Object account, ClientConnection client) {
        if (admission.offer(account, new Call(account, client))) {
            startCalls();
        } else {
            client.notice(Frames.BUSY);
            client.close();
        }
    }

    private void startCalls() {
        for (Call call : closing ? List.<Call>of() : admission.start()) {
            Thread thread = new Thread(call::serve, "ssctl-client");
            thread.start();
            running.add(call);
        }
    }

    /** Call once a second. */
    void tick() {
        connections.closeStale();
        synchronized (this) {
            admission.waiting().forEach(call -> call.client.notice(Frames.PING));
            for (Call call : running) {
                if (!call.attached && call.client.waitsForClient() && ++call.clientTicks > CLIENT_TICKS_MAX) {
                    call.client.close();
                }
            }
        }
    }

    /** Zero while a command runs. */
    synchronized Duration idle() {
        return running.isEmpty() ? Duration.ofNanos(System.nanoTime() - activeNanos) : Duration.ZERO;
    }

    /** Whether any command has run to its end here. */
    synchronized boolean hasServed() {
        return hasServed;
    }

    /** Sends the waiting clients elsewhere, and waits for the commands that are running. */
    synchronized void close() throws InterruptedException {
        closing = true;
        admission.waiting().forEach(call -> call.client.close());
        while (!running.isEmpty()) {
            wait();
        }
    }

    private synchronized boolean attach(Call call, boolean step) {
        if (running.stream().filter(other -> other.attached).count() >= (step ? STEPS_MAX : ATTACHED_MAX)) {
            return false;
        }
        call.attached = true;
        admission.finish(call.account);
        startCalls();
        return true;
    }

    private synchronized void finish(Call call, boolean served) {
        running.remove(call);
        if (!call.attached) {
            admission.finish(call.account);
        }
        hasServed |= served;
        activeNanos = System.nanoTime();
        startCalls();
        notifyAll();
    }

    private final class Call implements Slot {
        private final Object account;
        private final ClientConnection client;
        private final MemoryBudget.Share share;
        private final ListingTurns.Listing listing = turns.open();
        private boolean attached;
        private int clientTicks;

        Call(Object account, ClientConnection client) {
            this.account = account;
            this.client = client;
            this.share = memory.open(account);
        }

        void serve() {
            boolean served = false;
            try (share;
                    listing) {
                served = client.serve(host, this);
            } finally {
                finish(this, served);
            }
        }

        @Override
        public boolean take(long bytes) {
            return share.take(bytes);
        }

        @Override
        public void release(long bytes) {
            share.release(bytes);
        }

        @Override
        public void awaitTurn() throws InterruptedException {
            listing.await();
        }

        @Override
        public boolean attach(boolean step) {
            return Dispatcher.this.attach(this, step);
        }

        @Override
        public ClusterClient client(
                List<Endpoint> servers,
                RandomGenerator random,
                Credentials credentials,
                ObjIntConsumer<String> onResponse) {
            return connections.client(account, servers, random, credentials, onResponse);
        }
    }
}
