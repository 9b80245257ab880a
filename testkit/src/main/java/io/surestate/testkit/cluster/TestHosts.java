package io.surestate.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Hosts of their own on this machine, each with an address and a name that the others know: network namespaces that reach each other and this process, which
 * is {@link #HERE}, by a bridge. One set at a time: {@link #open} waits for other processes. Not thread-safe.
 */
public final class TestHosts implements AutoCloseable {
    /** Where servers of this process' namespace are reached from all hosts. */
    public static final String HERE = "10.78.0.254";

    private static final String BRIDGE = "surestate0";
    /** What lies here for a namespace is seen in {@code /etc} by programs that {@code ip netns exec} starts. */
    private static final Path OWN_FILES = Path.of("/etc/netns");

    private static final Path LOCK = Path.of("/run/surestate-test-hosts.lock");

    private final int count;
    private final FileChannel lock;

    private TestHosts(int count) {
        this.count = count;
        try {
            lock = FileChannel.open(LOCK, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            lock.lock();
        } catch (IOException cannotLock) {
            throw new UncheckedIOException(cannotLock);
        }
    }

    /**
     * One host.
     *
     * @param number from 1 on
     */
    public record Host(int number) {
        public String address() {
            return "10.78.0." + number;
        }

        public String ipv6Address() {
            return "fd78::" + number;
        }

        /** Gives it that address too. */
        public void addIpv6() {
            run("ip -n " + namespace() + " address add " + ipv6Address() + "/64 dev eth0 nodad");
        }

        /** Words to follow {@link #within} for a program that needs the cgroups, which {@code ip netns exec} hides. */
        public List<String> withCgroups() {
            String names = "mount --bind " + OWN_FILES.resolve(namespace()) + "/hosts /etc/hosts && exec \"$@\"";
            String mounts = "--mount=/proc/" + ProcessHandle.current().pid() + "/ns/mnt";
            return List.of("nsenter", mounts, "unshare", "--mount", "sh", "-c", names, "sh");
        }

        public String namespace() {
            return "surestate-" + number;
        }

        /**
         * Drops packets to a TCP port without an answer, as a firewall does. Needs nftables.
         *
         * @param hook {@code input} for this host's own port, {@code output} for that of all others
         */
        public void block(String hook, int port) {
            nft("add table inet faults");
            nft("add chain inet faults drops { type filter hook " + hook + " priority 0 ; }");
            nft("add rule inet faults drops tcp dport " + port + " drop");
        }

        /** Drops this share of the packets in each direction. Needs nftables. */
        public void losePackets(int percent) {
            nft("add table inet faults");
            for (String hook : List.of("input", "output")) {
                nft("add chain inet faults " + hook + "s { type filter hook " + hook + " priority 0 ; }");
                nft("add rule inet faults " + hook + "s numgen random mod 100 < " + percent + " drop");
            }
        }

        /** Lets only the packets of {@link #HERE} in. Needs nftables. */
        public void cutOffFromOtherHosts() {
            nft("add table inet faults");
            nft("add chain inet faults drops { type filter hook input priority 0 ; }");
            nft("add rule inet faults drops iifname eth0 ip saddr != " + HERE + " drop");
        }

        public void unblock() {
            nft("flush ruleset");
        }

        private void nft(String command) {
            run("ip netns exec " + namespace() + " nft " + command);
        }

        /** Words before a program that shall run there. */
        public List<String> within() {
            String named = "hostname " + namespace() + "; exec \"$@\"";
            return List.of("ip", "netns", "exec", namespace(), "unshare", "--uts", "sh", "-c", named, "sh");
        }
    }

    /** Why there can be none here; empty = there can. */
    public static Optional<String> missing() {
        if (!"root".equals(System.getProperty("user.name"))) {
            return Optional.of("only root can make network namespaces");
        }
        boolean ip =
                Stream.of("/usr/sbin/ip", "/sbin/ip", "/bin/ip").map(Path::of).anyMatch(Files::isExecutable);
        return ip ? Optional.empty() : Optional.of("no ip here (Debian: iproute2)");
    }

    public static TestHosts open(int count) {
        TestHosts hosts = new TestHosts(count);
        hosts.delete();
        run("ip link add " + BRIDGE + " type bridge");
        run("ip address add " + HERE + "/24 dev " + BRIDGE);
        run("ip link set " + BRIDGE + " up");
        for (Host host : hosts.all()) {
            String cable = "surestate" + host.number();
            run("ip netns add " + host.namespace());
            run("ip link add " + cable + " type veth peer name eth0 netns " + host.namespace());
            run("ip link set " + cable + " master " + BRIDGE + " up");
            run("ip -n " + host.namespace() + " address add " + host.address() + "/24 dev eth0");
            run("ip -n " + host.namespace() + " link set eth0 up");
            run("ip -n " + host.namespace() + " link set lo up");
            hosts.nameAllFor(host);
        }
        return hosts;
    }

    private void nameAllFor(Host host) {
        StringBuilder names = new StringBuilder("127.0.0.1 localhost\n");
        all().forEach(other -> names.append(other.address() + " " + other.namespace() + "\n"));
        try {
            Files.createDirectories(OWN_FILES.resolve(host.namespace()));
            Files.writeString(OWN_FILES.resolve(host.namespace()).resolve("hosts"), names);
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
    }

    public List<Host> all() {
        List<Host> all = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            all.add(new Host(number));
        }
        return all;
    }

    @Override
    public void close() {
        try (lock) {
            delete();
        } catch (IOException cannotUnlock) {
            throw new UncheckedIOException(cannotUnlock);
        }
    }

    /** Also clears away what a killed process left. */
    private void delete() {
        all().forEach(host -> {
            // A namespace and its link outlive their name for a while.
            tryTo("ip link delete surestate" + host.number());
            tryTo("ip netns delete " + host.namespace());
            tryTo("rm -rf " + OWN_FILES.resolve(host.namespace()));
        });
        tryTo("ip link delete " + BRIDGE);
    }

    private static void run(String command) {
        int status = tryTo(command);
        if (status != 0) {
            throw new IllegalStateException(command + ": exit code " + status);
        }
    }

    private static int tryTo(String command) {
        try {
            return new ProcessBuilder(command.split(" ", -1))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .waitFor();
        } catch (IOException cannotRun) {
            throw new UncheckedIOException(cannotRun);
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(hurried);
        }
    }
}
