package io.surestate.agent.launch;

import io.surestate.api.StepProtocol;
import io.surestate.api.v1.EndCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One allocation's directory and what its files mean. The launcher and the watchdog (both Perl) read and write here too, and
 * {@code surestate-pam-adopt} reads here.
 *
 * @param path absolute
 */
public record TaskDirectory(Path path) {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9-]{0,63}");

    /** Whether an allocation id may name a directory. */
    public static boolean isId(String allocationId) {
        return ID.matcher(allocationId).matches();
    }

    /** Visits those that are there. Whatever else lies beside them, such as the {@code lost+found} of a disk of its own, is nobody's task. */
    public static void visit(Path tasksDir, Consumer<TaskDirectory> visitor) throws IOException {
        try (Stream<Path> entries = Files.list(tasksDir)) {
            entries.map(TaskDirectory::new)
                    .filter(directory -> isId(directory.id()) && Files.isDirectory(directory.path()))
                    .forEach(visitor);
        }
    }

    /** Returns those whose tasks are not forgotten. The others can be very many. */
    public static List<TaskDirectory> live(Path tasksDir) throws IOException {
        List<TaskDirectory> live = new ArrayList<>();
        visit(tasksDir, directory -> {
            if (!Files.exists(directory.endedMark()) || Files.exists(directory.journal())) {
                live.add(directory);
            }
        });
        return live;
    }

    /** Makes it with its working directory. Tasks of other accounts pass through what is above theirs, and see nothing of each other. */
    void make() throws IOException {
        letPass(path);
        Files.createDirectories(
                work(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Makes a directory that other accounts can pass through, without seeing what is in it. */
    public static void letPass(Path directory) throws IOException {
        Files.createDirectories(directory);
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
    }

    public String id() {
        return path.getFileName().toString();
    }

    /** What was started and how. */
    public Path journal() {
        return path.resolve("task.journal");
    }

    /** The task's own working directory. */
    public Path work() {
        return path.resolve("work");
    }

    /** Returns the directories here to which the task can write. */
    public List<Path> writable() {
        return List.of(work(), upper(), emptyDirs());
    }

    /** Directory of the parts of both outputs; not there until something is written. */
    public Path output() {
        return path.resolve("out");
    }

    /** Tells the launcher of an attached task how far its outputs have been read. It writes in place, which needs no free space. */
    public void acknowledge(long stdoutBytes, long stderrBytes) throws IOException {
        Files.write(
                path.resolve("acknowledged"),
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(stdoutBytes)
                        .putLong(stderrBytes)
                        .array(),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    /** Lists the {@code cgroup.procs} files of its cgroup, one per line; absent if it has none. */
    Path procsFiles() {
        return path.resolve("cgroup");
    }

    /** What an OCI runtime is given. */
    Path bundle() {
        return path.resolve("bundle");
    }

    /** Where the image's files appear to the task, in a mount namespace of its own. */
    Path rootfs() {
        return bundle().resolve("rootfs");
    }

    /** What the task changes of the image's files. */
    Path upper() {
        return path.resolve("upper");
    }

    /** The overlay's own. */
    Path overlayWork() {
        return path.resolve("overlay");
    }

    /** Names the init container that failed. */
    public Path failedInit() {
        return path.resolve("failed-init");
    }

    /** Has a line with the digest of each image that the task runs from; not there = none. */
    Path image() {
        return path.resolve("image");
    }

    /** The task touches it to show progress. */
    public Path progressFile() {
        return work().resolve(".surestate-progress");
    }

    /** The path in {@link StepProtocol#WATCH_VARIABLE}, followed by a suffix. */
    public Path watchFile(String suffix) {
        return work().resolve(".surestate-watch" + suffix);
    }

    /** Tells the task why it is stopped. The file is empty, and a link that the task has put there is not followed. */
    public void markStopCause(EndCode cause) throws IOException {
        Path mark = work().resolve(StepProtocol.STOP_CAUSE_PREFIX + cause.name());
        if (Files.isDirectory(work()) && !Files.exists(mark, LinkOption.NOFOLLOW_LINKS)) {
            Files.createFile(mark);
        }
    }

    /** Touched when the tasks of an srun print, unless their output is copied to a {@link #watchFile}. */
    public Path stepOutputMark() {
        return work().resolve(StepProtocol.STATE_DIRECTORY).resolve(StepProtocol.PRINTED_FILE);
    }

    /** As {@link #image}, for the images of its steps. */
    Path stepImages() {
        return path.resolve("step-images");
    }

    /** Made by whoever decides about the start: a file, its {@link LaunchRecord}, by the launcher, a directory by an agent that gave up. */
    public Path claim(String incarnation) {
        return path.resolve("claim-" + incarnation);
    }

    /** Gives the start up, if the launcher has not gone on yet. True proves that it has not run and never will. */
    public boolean winClaim(String incarnation) throws IOException {
        Path claim = claim(incarnation);
        try {
            Files.createDirectories(path);
            Files.createDirectory(claim);
            return true;
        } catch (FileAlreadyExistsException e) {
            return Files.isDirectory(claim);
        }
    }

    /** A stop was asked for; kept on disk so that a later agent knows why the task ended. */
    public Path stopMark() {
        return path.resolve("stop");
    }

    /** The watchdog or the agent killed it at the end of the lease. */
    public Path fenceMark() {
        return path.resolve("fenced");
    }

    /** The kernel killed one of its processes for lack of memory. Unlike the cgroup's count, this outlasts a reboot. */
    public Path outOfMemoryMark() {
        return path.resolve("out-of-memory");
    }

    /** Its directory on a local disk has held more than its storage, so it is to be killed. */
    public Path storageExceededMark() {
        return path.resolve("storage-exceeded");
    }

    /** The cache has no room for what its set-up command writes, so it is to be killed. */
    public Path setupExceededMark() {
        return path.resolve("setup-exceeded");
    }

    /** It was killed because it filled the disk, and its files were deleted. */
    public Path evictedMark() {
        return path.resolve("evicted");
    }

    /** Exists while the program has ended and its launcher waits for the writers of the output files. */
    public Path flushingMark() {
        return path.resolve("flushing");
    }

    /** The signal that warns of the time limit was sent. */
    public Path warnedMark() {
        return path.resolve("warned");
    }

    /** Holds the number of the node's own file system on which the task saves its work, if it is on one. */
    public Path localFileSystemFile() {
        return path.resolve("local-file-system");
    }

    /** Holds the time limit in milliseconds, once it differs from that in the journal. */
    public Path timeLimitFile() {
        return path.resolve("time-limit");
    }

    /** Holds the sequence number of the last requested signal that was sent. */
    public Path signalledFile() {
        return path.resolve("signalled");
    }

    /** Empty if the file is missing, or a crash left it empty. */
    public Optional<Long> readNumber(Path file) throws IOException {
        String text = Files.exists(file) ? Files.readString(file) : "";
        return text.matches("[0-9]{1,18}") ? Optional.of(Long.parseLong(text)) : Optional.empty();
    }

    /** Holds a container's {@code emptyDirs}. */
    Path emptyDirs() {
        return path.resolve("empty");
    }

    /** Its launcher died in the middle of the start, which must not go on. */
    public Path voidMark() {
        return path.resolve("void");
    }

    /** Its launcher was, or is about to be, killed and must not take another task. */
    public Path abandonedMark() {
        return path.resolve("abandoned");
    }

    /** What the journal becomes when the task is forgotten; then it begins with the size of the working directory that it left. */
    public Path endedMark() {
        return path.resolve("ended");
    }

    /** Returns whether a task without a working directory had files there. */
    boolean hadFiles() throws IOException {
        return !Files.exists(path)
                || Files.exists(evictedMark())
                || (Files.exists(endedMark())
                        && Files.readString(endedMark(), StandardCharsets.ISO_8859_1)
                                .matches("(?s)[1-9].*"));
    }

    public void mark(Path mark) throws IOException {
        if (!Files.exists(mark)) {
            Files.createFile(mark);
        }
    }
}
