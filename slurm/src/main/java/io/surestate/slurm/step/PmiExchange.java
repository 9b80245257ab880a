package io.surestate.slurm.step;

import com.google.common.collect.Comparators;
import io.surestate.api.StepProtocol;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Joins the PMI servers of a step's nodes (the agent's {@code Step::Pmi}): at each barrier, every node gets the new keys of
 * all. It also relays the lines of {@code Step::OpenMpi}. Nodes connect directly, as their ranks do, and only once a rank
 * uses MPI. They prove themselves with a secret of the step. Thread-safe.
 */
final class PmiExchange implements AutoCloseable {
    private static final int GREETING_MILLIS = 10_000;
    private static final int SECRET_BYTES = 16;
    private static final int NODE_DIGITS = 6;

    private final CliContext context;
    private final List<Slots.Share> shares;
    private final List<String> openMpi;
    private final String mapping;
    private final String secret;
    private final Optional<ServerSocket> listener;
    private final Map<Integer, Socket> nodes = new HashMap<>();
    private final Set<Integer> waiting = new HashSet<>();
    /** This holds the exit codes by node. */
    private final Map<Integer, Integer> ended = new HashMap<>();

    /** This maps each node to the lines that wait for it to connect. */
    private final Map<Integer, String> undelivered = new HashMap<>();

    private final StringBuilder keys = new StringBuilder();
    private final CompletableFuture<Integer> aborted = new CompletableFuture<>();

    /**
     * Prepares the exchange. A step of one node needs no port.
     *
     * @param openMpi the fields of {@link OpenMpiDetection}
     */
    PmiExchange(CliContext context, List<Slots.Share> shares, List<String> openMpi) throws IOException {
        this.openMpi = openMpi;
        this.context = context;
        this.shares = shares;
        this.mapping = mapping(shares);
        byte[] random = new byte[SECRET_BYTES];
        context.random().nextBytes(random);
        this.secret = HexFormat.of().formatHex(random);
        this.listener = shares.size() > 1 ? Optional.of(new ServerSocket(0, shares.size())) : Optional.empty();
    }

    void start() {
        listener.ifPresent(
                socket -> context.threads().newThread(() -> accept(socket)).start());
    }

    /**
     * Returns the fields for the plan of a node.
     *
     * @param application the number of the node's part of the step
     * @param address is that of this node
     */
    List<String> fields(int node, int application, String address) {
        List<String> fields = new ArrayList<>(List.of(
                "pmi-size " + shares.stream().mapToInt(Slots.Share::tasks).sum(), "pmi-application " + application));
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
        listener.ifPresent(socket -> fields.add(
                String.format(Locale.ROOT, "pmi-exchange %s %d %s%06d", address, socket.getLocalPort(), secret, node)));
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

    private void accept(ServerSocket socket) {
        try {
            while (true) {
                admit(socket.accept());
            }
        } catch (IOException failed) {
            if (!socket.isClosed()) {
                abort(ExitCode.REFUSED, "the port for PMI failed: " + failed.getMessage());
            }
        }
    }

    private void admit(Socket socket) throws IOException {
        try {
            socket.setSoTimeout(GREETING_MILLIS);
            byte[] given = socket.getInputStream().readNBytes(secret.length());
            if (MessageDigest.isEqual(given, secret.getBytes(StandardCharsets.US_ASCII))) {
                int node = Integer.parseInt(
                        new String(socket.getInputStream().readNBytes(NODE_DIGITS), StandardCharsets.US_ASCII));
                socket.setSoTimeout(0);
                socket.setTcpNoDelay(true);
                joined(node, socket);
                context.threads().newThread(() -> listen(node, socket)).start();
                return;
            }
        } catch (IOException | NumberFormatException stranger) {
            // It is closed below.
        }
        socket.close();
    }

    private void listen(int node, Socket socket) {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                hear(node, line);
            }
        } catch (IOException broken) {
            // The node's exit code tells what became of its tasks.
        }
    }

    private synchronized void joined(int node, Socket socket) {
        nodes.put(node, socket);
        Optional.ofNullable(undelivered.remove(node)).ifPresent(lines -> send(node, lines));
    }

    private synchronized void hear(int node, String line) {
        if (line.startsWith("put ")) {
            keys.append(line).append('\n');
        } else if (line.matches("(?s)daemon [0-9]{1,6} .*")) {
            send(Integer.parseInt(line.split(" ", 3)[1]), line + "\n");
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
        ended.put(node, code);
        checkForMissingNodes();
    }

    private void checkForMissingNodes() {
        ended.forEach((node, code) -> {
            if (!waiting.isEmpty() || (code != 0 && !nodes.isEmpty())) {
                abort(
                        Math.max(1, code),
                        shares.get(node).host().name() + ": its tasks have ended, and others need them for MPI");
            }
        });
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
        IntStream.range(0, shares.size()).forEach(node -> send(node, lines));
    }

    private void send(int node, String lines) {
        Socket socket = nodes.get(node);
        if (socket == null) {
            undelivered.merge(node, lines, String::concat);
            return;
        }
        try {
            socket.getOutputStream().write(lines.getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException gone) {
            // The node's exit code tells what became of its tasks.
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (listener.isPresent()) {
            listener.get().close();
        }
        for (Socket socket : nodes.values()) {
            socket.close();
        }
    }
}
