package io.surestate.cli.local;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Reserves loopback ports for servers that will listen later, or again after a restart. The ports lie below the kernel's
 * ephemeral range, from which any program may get one in the meantime, and below the ports of jobs. Thread-safe.
 */
public final class FreePorts {
    private static final int FIRST = 12_000;
    private static final int COUNT = 8_000;

    /** The UDP port of the same number is the lock, between processes too. It is held until this process exits. */
    private static final Queue<DatagramSocket> LOCKS = new ConcurrentLinkedQueue<>();

    private FreePorts() {}

    /** Returns free ports that no other call gets, in any process, while this process lives. */
    public static List<Integer> take(int count) {
        // Starting elsewhere in each process avoids the ports of a cluster that has just ended.
        long start = ProcessHandle.current().pid() * 101 + LOCKS.size();
        List<Integer> ports = new ArrayList<>();
        for (int tried = 0; tried < COUNT && ports.size() < count; tried++) {
            int port = FIRST + (int) ((start + tried) % COUNT);
            if (lock(port) && isFree(port)) {
                ports.add(port);
            }
        }
        if (ports.size() < count) {
            throw new UncheckedIOException(new BindException("loopback ports %d-%d: %d are free (expected: %d)"
                    .formatted(FIRST, FIRST + COUNT - 1, ports.size(), count)));
        }
        return List.copyOf(ports);
    }

    private static boolean lock(int port) {
        try {
            return LOCKS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (IOException taken) {
            return false;
        }
    }

    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
