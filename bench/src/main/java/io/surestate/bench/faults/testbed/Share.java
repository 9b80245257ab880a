package io.surestate.bench.faults.testbed;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** A node's mount of a file server, for which a FUSE program stands in. It ends with the {@link Sandbox}. */
public final class Share {
    /** Each node sees its share here. */
    public static final String ON_NODE = "/run/share";

    private static final String SOURCE = "file-server.c";

    private final Path mountPoint;
    private final Path outage;
    private final Process server;

    Share(Path program, String node) {
        Path export = Path.of(ON_NODE + "-export");
        mountPoint = Path.of(ON_NODE + "-" + node);
        outage = Path.of(mountPoint + ".outage");
        Shell.run("mkdir", "-p", ON_NODE, mountPoint);
        TextFiles.write(export.resolve("data"), "data\n");
        Shell.run("chmod", "-R", "a+rX", export);
        try {
            server = new ProcessBuilder(program.toString(), export.toString(), mountPoint.toString(), outage.toString())
                    .redirectErrorStream(true)
                    .start();
            String said = server.inputReader().readLine();
            if (!"mounted".equals(said)) {
                throw new IllegalStateException("the share of " + node + " was not mounted: " + said);
            }
        } catch (IOException cannotStart) {
            throw new UncheckedIOException(cannotStart);
        }
    }

    /** Returns the program. */
    static Path compile(Path scratch) {
        try (InputStream source = Objects.requireNonNull(Share.class.getResourceAsStream("/" + SOURCE))) {
            Files.copy(source, scratch.resolve(SOURCE));
        } catch (IOException cannotWrite) {
            throw new UncheckedIOException(cannotWrite);
        }
        Path program = scratch.resolve("file-server");
        Shell.run("cc", "-o", program, scratch.resolve(SOURCE), "-lfuse3");
        return program;
    }

    Path mountPoint() {
        return mountPoint;
    }

    /** Every call blocks until {@link #resume}, and a killed process with an open file cannot exit. */
    public void hang() {
        TextFiles.write(outage, "");
    }

    public void resume() {
        Shell.run("rm", "-f", outage);
    }
}
