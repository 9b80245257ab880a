package io.surestate.slurm.step;

import com.google.common.collect.Comparators;
import io.surestate.api.StepProtocol;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import java.io.IOException;
import java.net.BindException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Joins the PMI servers of a step's nodes (the agent's {@code Step::Pmi}): at each barrier, every node gets the new keys of
 * all. It also relays the lines of {@code Step::OpenMpi}. Nodes connect directly, as their ranks do, and only once a rank
 * uses MPI. They prove themselves with a secret of the step. Thread-safe.
 */
final class PmiExchange implements AutoCloseable, PmiPort.Listener {
    private static final int SECRET_BYTES = 16;

    private final CliContext context;
    private final List<Slots.Share> shares;
    private final List<String> openMpi;
    private final String mapping;
    private final int ranks;
    private final Optional<PmiPort> port;
    private final Set<Integer> waiting = new HashSet<>();
    private final StringBuilder keys = new StringBuilder();
    private final CompletableFuture<Integer> aborted = new CompletableFuture<>();
    private boolean used;

    /** This is the first node whose tasks have failed, or else the first whose tasks have ended. */
    private Optional<End> ended = Optional.empty();

    private record End(int node, int code) {}

    /**
     * Prepares the exchange. A step of one node needs no port.
     *
     * @param openMpi the fields of {@link OpenMpiDetection}
     * @param earlier is the {@link #identity} of an exchange that this one replaces
     */
    PmiExchange(CliContext context, List<Slots.Share> shares, List<String> openMpi, Optional<String> earlier)
            throws IOException {
        this.openMpi = openMpi;
        this.context = context;
        this.shares = shares;
        this.mapping = mapping(shares);
        this.ranks = shares.stream().mapToInt(Slots.Share::tasks).sum();
        this.port = shares.size() > 1 ? Optional.of(openPort(context, shares.size(), earlier)) : Optional.empty();
    }

    private static PmiPort openPort(CliContext context, int nodes, Optional<String> earlier) throws IOException {
        try {
            if (earlier.isPresent()) {
                String[] words = earlier.get().split(" ", 2);
                return new PmiPort(nodes, words[1], Integer.parseInt(words[0]));
            }
        } catch (BindException taken) {
            // Only tasks that use MPI will miss the port, and they say so.
        }
        byte[] secret = new byte[SECRET_BYTES];
        context.random().nextBytes(secret);
        return new PmiPort(nodes, HexFormat.of().formatHex(secret), 0);
    }

    /** Returns the number and the secret of its port, if it has one. */
    Optional<String> identity() {
        return port.map(open -> open.number() + " " + open.secret());
    }

    void start() {
        port.ifPresent(open -> context.threads().newThread(() -> serve(open)).start());
    }

    /**
     * Returns the fields for the plan of a node.
     *
     * @param application the number of the node's part of the step
     * @param address is that of this node
     */
    List<String> fields(int node, int application, String address) {
        List<String> fields = new ArrayList<>(List.of("pmi-size " + ranks, "pmi-application " + application));
        if (!openMpi.isEmpty()) {
            fields.addAll(openMpi);
            fields.add("mpirun-node " + node);
            List<Integer> nodeOfRank = node == 0 ? Slots.Share.nodeOfEachRank(shares) : List.of();
            if (!Comparators.isInOrder(nodeOfRank, Integer::compare)) {
                fields.add("mpirun-nodes "
                        + nodeOfRank.stream().map(String::valueOf).collect(Collectors.joining(" ")));
            }
        }
        Optional.of(mapping)
                .filter(mapping -> mapping.length() < StepProtocol.PMI_VALUE_BYTES_MAX)
                .ifPresent(mapping -> fields.add("pmi-mapping " + mapping));
        port.ifPresent(open -> fields.add("pmi-exchange " + address + " " + open.number() + " " + open.greeting(node)));
        return fields;
    }

    /** Describes which ranks share a node, as runs of first node, number of nodes and ranks on each. */
    private static String mapping(List<Slots.Share> shares) {
        StringJoiner runs = new StringJoiner(",", "(vector,", ")");
        List<Integer> nodeOfRank = Slots.Share.nodeOfEachRank(shares);
        int rank = 0;
        while (rank < nodeOfRank.size()) {
            int first = nodeOfRank.get(rank);
            int ranksOnEach = consecutive(nodeOfRank, rank);
            int nodesInRun = 0;
            while (rank < nodeOfRank.size()
                    && nodeOfRank.get(rank) == first + nodesInRun
                    && consecutive(nodeOfRank, rank) == ranksOnEach) {
                rank += ranksOnEach;
                nodesInRun++;
            }
            runs.add("(" + first + "," + nodesInRun + "," + ranksOnEach + ")");
        }
        return runs.toString();
    }

    /** Returns the number of ranks from this one on that share its node. */
    private static int consecutive(List<Integer> nodeOfRank, int rank) {
        int end = rank;
        while (end < nodeOfRank.size() && nodeOfRank.get(end).equals(nodeOfRank.get(rank))) {
            end++;
        }
        return end - rank;
    }

    /** Completes with the step's exit code if it must end. */
    CompletableFuture<Integer> aborted() {
        return aborted;
    }

    private void serve(PmiPort open) {
        try {
            open.serve(this);
        } catch (IOException failed) {
            abort(
                    ExitCode.REFUSED,
                    "the port for PMI failed: " + failed.getMessage() + " (it needs an open file for each of "
                            + shares.size() + " nodes)");
        }
    }

    @Override
    public synchronized void joined() {
        used = true;
        checkForMissingNodes();
    }

    @Override
    public synchronized void received(int node, String line) {
        if (line.startsWith("put ")) {
            keys.append(line).append('\n');
        } else if (line.matches("(?s)daemon [0-9]{1,6} .*")) {
            int to = Integer.parseInt(line.split(" ", 3)[1]);
            port.filter(open -> to < shares.size()).ifPresent(open -> open.send(to, line + "\n"));
        } else if (line.startsWith("mpirun ")) {
            sendToAll(line + "\n");
        } else if (line.matches("abort [0-9]{1,3}")) {
            abort(Integer.parseInt(line.substring("abort ".length())), "");
        } else if (line.equals("barrier") && waiting.add(node) && waiting.size() == shares.size()) {
            sendToAll(keys + "barrier\n");
            keys.setLength(0);
            waiting.clear();
        }
        checkForMissingNodes();
    }

    /** Records that all tasks of this node have ended. */
    synchronized void ended(int node, int code) {
        if (ended.isEmpty() || (code != 0 && ended.get().code() == 0)) {
            ended = Optional.of(new End(node, code));
        }
        checkForMissingNodes();
    }

    private void checkForMissingNodes() {
        ended.filter(end -> !waiting.isEmpty() || (end.code() != 0 && used))
                .ifPresent(end -> abort(
                        Math.max(1, end.code()),
                        shares.get(end.node()).host().name() + ": its tasks have ended, and others need them for MPI"));
    }

    /**
     * Aborts the step on all nodes with this exit code, unless it is aborted already.
     *
     * @param reason is empty if a node has given it
     */
    private synchronized void abort(int code, String reason) {
        if (aborted.complete(code)) {
            if (!reason.isEmpty()) {
                context.err().println("srun: error: " + reason);
            }
            sendToAll("abort " + code + "\n");
        }
    }

    private void sendToAll(String lines) {
        port.ifPresent(open -> open.sendToAll(lines));
    }

    @Override
    public void close() throws IOException {
        if (port.isPresent()) {
            port.get().close();
        }
    }
}
