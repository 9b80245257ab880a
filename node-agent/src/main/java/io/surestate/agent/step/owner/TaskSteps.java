package io.surestate.agent.step.owner;

import io.surestate.api.StepProtocol;
import io.surestate.api.step.OwnerProtocol;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.WordReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Answers the sruns of one task as its {@link StepOwner} decides, in the {@link OwnerProtocol}. Not thread-safe. */
final class TaskSteps {
    private static final long CLAIM_MILLIS = 3_000;
    private static final String TOO_MANY = "too many steps wait on this node (expected: fewer at one time)";

    private final OwnerJournal journal;
    private final StepOwner owner;
    private final StepEnds ends;
    private final Node node;

    /** This maps each connection to its ticket, which is -1 before its first request. */
    private final Map<SrunConnection, Long> connections = new HashMap<>();

    private final Map<Long, Waiter> waiters = new HashMap<>();

    /** This has the time at which each srun was woken that has not spoken since. */
    private final Map<Long, Long> wokenMillis = new HashMap<>();

    /** Gives a task what all tasks of the node share. */
    interface Node {
        long nowMillis();

        /** Returns whether a task's steps may take so much of the agent's memory. */
        boolean admits(long bytes);

        /** Returns the answer to {@link OwnerProtocol#SERVICE}. */
        String commandService();

        /** Has {@link #advance} called soon. Any thread may call it. */
        void wake();
    }

    /** Describes an srun whose step is queued. A time is {@link Long#MAX_VALUE} if nothing is due. */
    private record Waiter(SrunConnection connection, long messageMillis, long deadlineMillis) {}

    TaskSteps(OwnerFiles files, StepReaper reaper, Node node) throws IOException {
        this.journal = new OwnerJournal(files.journal());
        this.owner = new StepOwner(journal.read(), journal::append);
        this.ends = new StepEnds(owner, files, reaper);
        this.node = node;
    }

    void accept(SrunConnection connection) {
        connections.put(connection, -1L);
        serve(connection);
    }

    /** Goes on with a connection that is ready. */
    void serve(SrunConnection connection) {
        connection.poll().ifPresent(request -> connection.send(answer(connection, request)));
        // A step that was admitted is not refused for what others have taken since.
        boolean admitted =
                owner.knows(connections.getOrDefault(connection, -1L)) && connection.bytes() < 2 * SrunConnection.BYTES;
        if (!admitted && !node.admits(bytes())) {
            connection.send(OwnerProtocol.REFUSED + " " + TOO_MANY);
            connection.close();
        }
        if (!connection.isOpen()) {
            node.wake();
        }
    }

    private String answer(SrunConnection connection, String request) {
        try {
            WordReader in = new WordReader(request);
            long ticket = in.number(0, OwnerProtocol.TICKET_MAX);
            connections.put(connection, ticket);
            wokenMillis.remove(ticket);
            return switch (in.word()) {
                case OwnerProtocol.PROBE -> ends.hasEnded(ticket) ? OwnerProtocol.ENDED : Long.toString(ticket);
                case OwnerProtocol.SERVICE -> node.commandService();
                case OwnerProtocol.ACQUIRE ->
                    acquire(connection, ticket, in.number(-1, Integer.MAX_VALUE), StepDemand.read(in));
                default -> throw new IllegalArgumentException("unknown request");
            };
        } catch (IllegalArgumentException | IOException | UncheckedIOException failed) {
            return OwnerProtocol.REFUSED + " "
                    + String.valueOf(failed.getMessage()).replace('\n', ' ');
        }
    }

    private String acquire(SrunConnection connection, long ticket, long seconds, StepDemand demand) throws IOException {
        waiters.remove(ticket);
        ends.collect(List.of());
        if (!owner.knows(ticket) && !node.admits(bytes() + StepOwner.bytesOf(demand))) {
            return OwnerProtocol.REFUSED + " " + TOO_MANY;
        }
        long now = node.nowMillis();
        owner.request(ticket, demand, now);
        owner.schedule(this::wakeSrun);
        Optional<Long> since = owner.waitingSince(ticket);
        if (since.isEmpty()) {
            return OwnerProtocol.GRANTED + " "
                    + owner.grant(ticket).orElseThrow().text();
        }
        long deadline = seconds < 0 ? Long.MAX_VALUE : since.get() + TimeUnit.SECONDS.toMillis(seconds);
        if (now >= deadline) {
            owner.cancel(ticket);
            return OwnerProtocol.BUSY;
        }
        long message = since.get() + StepProtocol.SLOT_SILENT_MILLIS;
        waiters.put(ticket, new Waiter(connection, now < message ? message : Long.MAX_VALUE, deadline));
        return OwnerProtocol.QUEUED;
    }

    private void wakeSrun(long ticket) {
        Optional.ofNullable(waiters.remove(ticket)).ifPresent(waiter -> {
            wokenMillis.put(ticket, node.nowMillis());
            waiter.connection().send("");
        });
    }

    /** Takes back the slots that others wait for from an srun that has not fetched them, as one under SIGSTOP. It can ask anew. */
    private void revokeUnclaimed(long now) {
        wokenMillis.keySet().removeIf(ticket -> !owner.knows(ticket));
        wokenMillis.forEach((ticket, since) -> {
            if (now - since > CLAIM_MILLIS && !waiters.isEmpty()) {
                owner.revoke(ticket);
            }
        });
    }

    /** Frees the slots of the steps that have ended, and passes them on. */
    void advance() throws IOException {
        connections.keySet().removeIf(connection -> !connection.isOpen());
        waiters.values().removeIf(waiter -> !waiter.connection().isOpen());
        Set<Long> connected = new HashSet<>(connections.values());
        long now = node.nowMillis();
        ends.collect(owner.tickets().stream()
                .filter(ticket -> !connected.contains(ticket))
                .toList());
        ends.reap(now, node::wake);
        revokeUnclaimed(now);
        owner.schedule(this::wakeSrun);
        new HashMap<>(waiters).forEach((ticket, waiter) -> {
            if (now >= waiter.deadlineMillis()) {
                wakeSrun(ticket);
            } else if (now >= waiter.messageMillis()) {
                waiter.connection().send(StepProtocol.SLOT_WAIT_MESSAGE);
                waiters.put(ticket, new Waiter(waiter.connection(), Long.MAX_VALUE, waiter.deadlineMillis()));
            }
        });
        journal.compact(owner::snapshot);
    }

    /** Counts the sruns, also those that have yet to ask, or to connect to a new agent. */
    int sruns() {
        return Math.max(connections.size(), owner.size());
    }

    int running() {
        return owner.running();
    }

    long bytes() {
        return owner.bytes()
                + connections.keySet().stream().mapToLong(SrunConnection::bytes).sum();
    }

    void close() {
        connections.keySet().forEach(SrunConnection::close);
    }
}
