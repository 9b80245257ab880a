package io.surestate.daemon;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a TCP port on loopback to the account of this process and to root. As identd does, it finds the owner of a connection's
 * other end in the kernel's tables of sockets, which proc_net(5) describes. Thread-safe.
 */
public final class LoopbackPeers {
    private static final int UID_COLUMN = 7;
    private static final int INODE_COLUMN = 9;
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    /** A table is read in parts, and skips rows if other sockets close meanwhile. */
    private static final int READS_MAX = 3;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final Path tables;
    private final long ownUid;

    /** Weak keys compare by identity. Each connection has an address object of its own, so an entry ends with it. */
    private final Cache<SocketAddress, Long> owners =
            CacheBuilder.newBuilder().weakKeys().build();

    LoopbackPeers(Path tables, long ownUid) {
        this.tables = tables;
        this.ownUid = ownUid;
    }

    public static LoopbackPeers ofThisProcess() {
        try {
            Path self = Path.of("/proc/self");
            return new LoopbackPeers(
                    self.resolve("net"), Integer.toUnsignedLong((Integer) Files.getAttribute(self, "unix:uid")));
        } catch (IOException noProc) {
            throw new UncheckedIOException(noProc);
        }
    }

    /** Returns who is at the other end of an accepted connection, unless that is this account or root. */
    public Optional<String> stranger(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        if (!(local instanceof InetSocketAddress here && remote instanceof InetSocketAddress there)
                || !there.getAddress().isLoopbackAddress()) {
            return Optional.of("another host");
        }
        Optional<Long> owner = Optional.ofNullable(owners.getIfPresent(remote));
        for (int read = 0; read < READS_MAX && owner.isEmpty(); read++) {
            owner = owner("tcp6", IPV6_BYTES, here, there).or(() -> owner("tcp", IPV4_BYTES, here, there));
            owner.ifPresent(uid -> owners.put(remote, uid));
        }
        return owner.isEmpty()
                ? Optional.of("an unknown account")
                : owner.filter(uid -> uid != ownUid && uid != 0).map(uid -> "uid " + uid);
    }

    /** Returns the accounts that are served, for messages. */
    public String served() {
        return ownUid == 0 ? "root" : "uid " + ownUid + " or root";
    }

    private Optional<Long> owner(String table, int addressBytes, InetSocketAddress here, InetSocketAddress there) {
        if (there.getAddress().getAddress().length > addressBytes) {
            return Optional.empty();
        }
        String ends = ": " + column(there, addressBytes) + " " + column(here, addressBytes) + " ";
        try (Stream<String> rows = Files.lines(tables.resolve(table), StandardCharsets.US_ASCII)) {
            return rows.filter(row -> row.contains(ends))
                    .map(row -> row.strip().split(" +", -1))
                    // A socket that its process has closed has no inode, and may be listed as root's.
                    .filter(columns -> !columns[INODE_COLUMN].equals("0"))
                    .map(columns -> Long.valueOf(columns[UID_COLUMN]))
                    .findFirst();
        } catch (IOException | UncheckedIOException absent) {
            // A kernel without IPv6 has no such table.
            return Optional.empty();
        }
    }

    /** The tables have words of 32 bits in the machine's byte order. An IPv6 socket has an IPv4 address as {@code ::ffff:a.b.c.d}. */
    private static String column(InetSocketAddress end, int addressBytes) {
        byte[] address = end.getAddress().getAddress();
        ByteBuffer bytes = ByteBuffer.allocate(addressBytes).order(ByteOrder.nativeOrder());
        if (address.length < addressBytes) {
            bytes.putShort(addressBytes - address.length - Short.BYTES, (short) -1);
        }
        bytes.put(addressBytes - address.length, address);
        StringBuilder text = new StringBuilder();
        while (bytes.hasRemaining()) {
            text.append(HEX.toHexDigits(bytes.getInt()));
        }
        return text + ":" + HEX.toHexDigits((short) end.getPort());
    }
}
