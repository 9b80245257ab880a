package io.surestate.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;

/** Asks the operating system about this process and for its files. Commands go through {@link Caller}. */
final class ThisProcess {
    private static final Path PROC = Path.of("/proc/self");

    private ThisProcess() {}

    static Path directory() {
        return Path.of("").toAbsolutePath();
    }

    static Account account() {
        return new Account(uid(), System.getProperty("user.name"), Path.of(System.getProperty("user.home")));
    }

    static ZoneId zone() {
        return Optional.ofNullable(System.getenv("TZ")).flatMap(PosixZone::of).orElseGet(ZoneId::systemDefault);
    }

    private static long uid() {
        try {
            return Integer.toUnsignedLong((Integer) Files.getAttribute(PROC, "unix:uid"));
        } catch (IOException notLinux) {
            return -1;
        }
    }

    static StandardInput input() {
        Path link = PROC.resolve("fd/0");
        try {
            if (!Files.getPosixFilePermissions(link, LinkOption.NOFOLLOW_LINKS)
                    .contains(PosixFilePermission.OWNER_READ)) {
                return StandardInput.WRITE_ONLY;
            }
            return Files.readSymbolicLink(link).toString().matches("/dev/(pts/|tty).*")
                    ? StandardInput.TERMINAL
                    : StandardInput.OTHER;
        } catch (IOException notLinux) {
            return StandardInput.OTHER;
        }
    }

    static Optional<FileStatus> status(Path file) {
        try {
            return Optional.of(new FileStatus((Integer) Files.getAttribute(file, "unix:mode"), Files.isWritable(file)));
        } catch (IOException missingOrHidden) {
            return Optional.empty();
        }
    }

    static Path followLink(Path file) {
        try {
            return Files.isSymbolicLink(file) ? file.toRealPath() : file;
        } catch (IOException dangling) {
            return file;
        }
    }

    static byte[] read(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(bytesMax);
        }
    }

    static byte[] readSocket(Path socket, int bytesMax, Duration silenceMax) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
                Selector selector = Selector.open()) {
            // A blocking connect would wait without a limit while the backlog is full.
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(socket));
            channel.register(selector, SelectionKey.OP_READ);
            ByteArrayOutputStream answer = new ByteArrayOutputStream();
            ByteBuffer part = ByteBuffer.allocate(bytesMax);
            while (answer.size() < bytesMax) {
                if (selector.select(key -> {}, silenceMax.toMillis()) == 0) {
                    throw new SocketTimeoutException("Connection timed out");
                }
                int count = channel.read(part.clear().limit(bytesMax - answer.size()));
                if (count < 0) {
                    break;
                }
                answer.write(part.array(), 0, count);
            }
            return answer.toByteArray();
        }
    }

    /** The JDK's only way is a class that the compiler warns of, hence the reflection. Without it, the signal keeps its effect. */
    static void trap(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(action);
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance(name),
                            MethodHandleProxies.asInterfaceInstance(
                                    handler, MethodHandles.dropArguments(run, 0, signal)));
        } catch (ReflectiveOperationException unavailable) {
            // The signal cannot be trapped, as with -Xrs, and keeps its effect.
        }
    }
}
