package io.surestate.cli;

import io.surestate.command.Caller;
import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.LogManager;

/** This is the entry point of {@code ssctl}. */
public final class SsctlMain {

    private SsctlMain() {}

    public static void main(String[] args) {
        JavaOptions.properties(System.getenv()).forEach(System.getProperties()::putIfAbsent);
        // Libraries that log through java.util.logging would write between the lines of results.
        LogManager.getLogManager().reset();
        int code = new Invocation(
                        new BufferedInputStream(BlockingStreams.input(FileDescriptor.in)),
                        BlockingStreams.output(FileDescriptor.out),
                        BlockingStreams.output(FileDescriptor.err),
                        System.getenv(),
                        interactive(),
                        SsctlMain::errorIsTerminal,
                        Caller.SELF)
                .run(args);
        System.exit(code);
    }

    /** Newer JDKs report a console even without a terminal; the prompt then reads an empty answer, which means no. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean interactive() {
        return System.console() != null;
    }

    /** Returns whether standard error is a terminal. Java has no API for this, so it is false without /proc. */
    private static boolean errorIsTerminal() {
        try {
            Path target = Files.readSymbolicLink(Path.of("/proc/self/fd/2"));
            return target.startsWith("/dev/pts") || target.toString().startsWith("/dev/tty");
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }
}
