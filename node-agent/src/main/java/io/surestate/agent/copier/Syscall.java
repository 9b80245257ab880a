package io.surestate.agent.copier;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.util.Collections;

/** Makes the system calls that the JDK lacks, or has only for all threads together. Thread-safe. */
@SuppressWarnings("restricted")
enum Syscall {
    CLOSE(3, 57),
    FCHMOD(91, 52),
    FSETXATTR(190, 7),
    FSTATFS(138, 44),
    FTRUNCATE(77, 46),
    GETDENTS(217, 61),
    GETEUID(107, 175),
    LINKAT(265, 37),
    LSEEK(8, 62),
    MKDIRAT(258, 34),
    MKNODAT(259, 33),
    OPENAT(257, 56),
    PREAD(17, 67),
    PWRITE(18, 68),
    READLINKAT(267, 78),
    SENDFILE(40, 71),
    SETGROUPS(116, 159),
    SETRESGID(119, 149),
    SETRESUID(117, 147),
    STATX(332, 291),
    SYMLINKAT(266, 36),
    UMASK(95, 166),
    UTIMENSAT(280, 88);

    static final int AT_FDCWD = -100;
    static final int AT_SYMLINK_NOFOLLOW = 0x100;
    static final int O_DIRECTORY = forMachine(0200000, 040000);
    static final int O_NOFOLLOW = forMachine(0400000, 0100000);
    static final int O_PATH = 010000000;
    static final int ENOENT = 2;
    static final int ENXIO = 6;
    static final int ENOTDIR = 20;
    static final int EINVAL = 22;

    private static final int ARGUMENTS = 5;
    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(
                    Linker.nativeLinker().defaultLookup().findOrThrow("syscall"),
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_LONG,
                            Collections.nCopies(1 + ARGUMENTS, ValueLayout.JAVA_LONG)
                                    .toArray(MemoryLayout[]::new)),
                    Linker.Option.firstVariadicArg(1),
                    Linker.Option.captureCallState("errno"));
    private static final ThreadLocal<MemorySegment> ERRNO =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(Linker.Option.captureStateLayout()));

    private final long number;

    Syscall(int x86, int arm) {
        number = forMachine(x86, arm);
    }

    private static int forMachine(int x86, int arm) {
        return System.getProperty("os.arch").equals("aarch64") ? arm : x86;
    }

    /** Returns the result, or the negated errno. Each argument is a number, a text or native memory. */
    long attempt(Object... arguments) {
        long[] words = new long[ARGUMENTS];
        try (Arena arena = Arena.ofConfined()) {
            for (int index = 0; index < arguments.length; index++) {
                words[index] = arguments[index] instanceof Number value
                        ? value.longValue()
                        : (arguments[index] instanceof String text
                                        ? arena.allocateFrom(text, StandardCharsets.ISO_8859_1)
                                        : (MemorySegment) arguments[index])
                                .address();
            }
            MemorySegment errno = ERRNO.get();
            long result = (long) CALL.invokeExact(errno, number, words[0], words[1], words[2], words[3], words[4]);
            return result == -1 ? -errno.get(ValueLayout.JAVA_INT, 0) : result;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    long call(Object... arguments) throws IOException {
        return checked(attempt(arguments));
    }

    void run(Object... arguments) throws IOException {
        var _ = call(arguments);
    }

    /** Throws the text of the error if this result of {@link #attempt} is one. */
    static long checked(long result) throws IOException {
        if (result < 0) {
            throw new IOException(describe((int) -result));
        }
        return result;
    }

    private static String describe(int errno) {
        Linker linker = Linker.nativeLinker();
        try {
            MemorySegment text = (MemorySegment) linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("strerror"),
                            FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT))
                    .invokeExact(errno);
            return text.reinterpret(Long.MAX_VALUE).getString(0);
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
