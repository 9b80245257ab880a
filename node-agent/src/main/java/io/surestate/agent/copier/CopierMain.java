package io.surestate.agent.copier;

import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Copies one data set. It reads with an account's rights and writes with the agent's, so the account can never change the copy.
 *
 * <p>Standard input has fields that end with a NUL: the account's ids, the path, the most entries, the greatest depth, and pairs of a real
 * path and why it is refused, up to an empty field. Standard output has these lines:
 *
 * <ul>
 *   <li>{@code need BYTES FILES}: the copy takes so much. The answer is the empty directory for it. If the source proves larger, the line
 *       comes again, and the answer is the bytes and the files that it may take now.
 *   <li>{@code copied BYTES FILES}: so much is written.
 *   <li>{@code done BYTES FILES}: the copy is complete, and takes so much.
 *   <li>{@code error}: a message follows, up to the end.
 * </ul>
 */
public final class CopierMain {
    private static final int WORKERS = 8;
    private static final int SHOWN_BYTES = 100;

    private CopierMain() {}

    public static void main(String[] arguments) throws IOException {
        Progress progress = new Progress(
                new BufferedInputStream(new FileInputStream(FileDescriptor.in)),
                new FileOutputStream(FileDescriptor.out));
        long[] ids = Stream.of(progress.field().split(" ", -1))
                .filter(id -> !id.isEmpty())
                .mapToLong(Long::parseLong)
                .toArray();
        SourceTree.Request request = new SourceTree.Request(
                progress.field(),
                Long.parseLong(progress.field()),
                Integer.parseInt(progress.field()),
                new HashMap<>());
        for (String real = progress.field(); !real.isEmpty(); real = progress.field()) {
            request.refused().put(real.equals("/") ? "" : real, progress.field());
        }
        Syscall.UMASK.run(0);
        SourceFiles files = new SourceFiles(ids);
        SourceTree tree = new SourceTree(files, request);
        // The process ends without waiting for its workers, which may hang.
        Executor workers = Executors.newFixedThreadPool(
                WORKERS, Thread.ofPlatform().daemon().factory());
        try {
            new TreeCopy(files, tree, progress, workers, Instant.now()).run();
            progress.done();
        } catch (IOException failed) {
            String path = request.path() + (tree.at().isEmpty() ? "" : "/" + tree.at());
            String shown = path.length() <= 3 * SHOWN_BYTES
                    ? path
                    : path.substring(0, SHOWN_BYTES) + "..." + path.substring(path.length() - SHOWN_BYTES);
            progress.tell("error\n" + shown + ": " + failed.getMessage());
        }
    }
}
