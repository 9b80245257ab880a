package io.surestate.daemon;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import jdk.net.ExtendedSocketOptions;

/**
 * Asks the kernel for the user at the other end of a Unix socket. The JDK's {@code SO_PEERCRED} also asks the name service for the
 * user and for the primary group with all its members, which can take minutes. So this class calls the native method behind it,
 * which the launchers allow with the flags of {@code peer_uid_access}. In a JVM without those flags it uses the slow option.
 */
public final class PeerUid {
    /** This maps a channel to a number that has the uid in its upper half and the gid in its lower. */
    private static final Optional<MethodHandle> CREDENTIALS = nativeMethod();

    private PeerUid() {}

    private static Optional<MethodHandle> nativeMethod() {
        try {
            Class<?> options = Class.forName("jdk.net.LinuxSocketOptions");
            MethodHandle credentials = MethodHandles.privateLookupIn(options, MethodHandles.lookup())
                    .findStatic(options, "getSoPeerCred0", MethodType.methodType(long.class, int.class));
            MethodHandle descriptor = MethodHandles.lookup()
                    .findVirtual(Class.forName("sun.nio.ch.SelChImpl"), "getFDVal", MethodType.methodType(int.class));
            return Optional.of(MethodHandles.filterReturnValue(descriptor, credentials)
                    .asType(MethodType.methodType(long.class, SocketChannel.class)));
        } catch (ReflectiveOperationException | LinkageError notAllowed) {
            return Optional.empty();
        }
    }

    /** Returns the peer's uid. No other thread may close the channel meanwhile. */
    public static long of(SocketChannel channel) throws IOException {
        if (CREDENTIALS.isEmpty() || !channel.isOpen()) {
            // The hash code of the JDK's principal is its uid.
            return Integer.toUnsignedLong(
                    channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user().hashCode());
        }
        try {
            return (long) CREDENTIALS.get().invokeExact(channel) >>> Integer.SIZE;
        } catch (IOException | RuntimeException | Error failed) {
            throw failed;
        } catch (Throwable undeclared) {
            throw new IOException(undeclared);
        }
    }
}
