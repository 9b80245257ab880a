package io.surestate.agent.step.owner;

import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.launch.TaskDirectory;
import io.surestate.api.StepProtocol;
import io.surestate.api.step.OwnerProtocol;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds the files that the agent shares with the sruns of a task. The job can replace any name in its own directory, so the agent makes
 * each in a directory of its own, and gives the job a hard link. Stateless.
 */
record OwnerFiles(TaskDirectory task) {
    private static final int BACKLOG = 4_096;

    private Path directory() {
        return task.path().resolve("steps");
    }

    Path journal() {
        return directory().resolve("journal");
    }

    /** Returns the names of the job's nodes, in the order of its host file. */
    List<String> nodes() throws IOException {
        return Files.readAllLines(directory().resolve("nodes"));
    }

    /** Returns false for a task whose steps have no owner. */
    boolean exist() {
        return Files.isDirectory(directory());
    }

    /** Makes them before the task starts. An abandoned start may have left some. */
    void create(List<String> nodes) throws IOException {
        delete();
        Files.createDirectory(
                directory(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.write(directory().resolve("nodes"), nodes);
        for (String name :
                List.of(OwnerProtocol.LOCK_FILE, StepProtocol.SHARED_SLOTS_FILE, StepProtocol.STEP_LOG_FILE)) {
            Files.deleteIfExists(task.work().resolve(name));
            Files.createLink(
                    task.work().resolve(name),
                    givenToJob(Files.createFile(directory().resolve(name))));
        }
    }

    private Path givenToJob(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return Files.setAttribute(
                file, "unix:uid", Accounts.Numbers.of(task.work()).uid());
    }

    /** Binds a socket that only the job's account can use, in the place of the previous agent's. */
    void bind(ServerSocketChannel listener) throws IOException {
        Path socket = directory().resolve("socket");
        Files.deleteIfExists(socket);
        OwnerProtocol.withAddress(directory(), "socket", address -> listener.bind(address, BACKLOG));
        Files.move(givenToJob(socket), task.work().resolve(OwnerProtocol.SOCKET), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns those of the tickets whose srun no longer holds its lock. */
    List<Long> withoutSrun(List<Long> tickets) throws IOException {
        if (tickets.isEmpty()) {
            return tickets;
        }
        List<Long> gone = new ArrayList<>();
        try (FileChannel locks = FileChannel.open(directory().resolve(OwnerProtocol.LOCK_FILE))) {
            for (long ticket : tickets) {
                try (FileLock lock = locks.tryLock(ticket, 1, true)) {
                    if (lock != null) {
                        gone.add(ticket);
                    }
                }
            }
        }
        return gone;
    }

    /** Adds a line to the {@link io.surestate.api.StepLog}. */
    void record(String kind, int step, String value) {
        String line = (kind + " " + step + " " + Instant.now().getEpochSecond() + " " + value).strip() + "\n";
        try {
            Files.writeString(directory().resolve(StepProtocol.STEP_LOG_FILE), line, StandardOpenOption.APPEND);
        } catch (IOException full) {
            // The step then counts as cancelled with its job.
        }
    }

    void delete() throws IOException {
        if (exist()) {
            DurableFiles.removeTree(directory());
        }
    }
}
