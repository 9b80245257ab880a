package io.surestate.slurm.step;

import io.surestate.api.StepProtocol;
import io.surestate.api.step.SlotRange;
import io.surestate.api.step.StepCounter;
import io.surestate.command.SlotLocks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Holds the job's file of slots open for an srun that is this JVM. Closing it releases all locks. Not thread-safe. */
final class SlotFile implements SlotLocks, AutoCloseable {
    private final JobAllocation job;
    private final FileChannel file;
    private final SortedMap<Long, FileLock> heldByStart = new TreeMap<>();

    SlotFile(JobAllocation job) throws IOException {
        this.job = job;
        this.file = FileChannel.open(
                job.state().resolve(StepProtocol.SLOTS_FILE),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
    }

    @Override
    public boolean lockShared(List<SlotRange> ranges) throws IOException {
        for (SlotRange range : ranges) {
            if (!lock(range.start(), range.size(), true)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public List<Integer> lockFree(SlotRange range, int wanted) throws IOException {
        if (wanted == 0 || lock(range.start(), wanted, false)) {
            return IntStream.range(0, wanted).boxed().toList();
        }
        List<Integer> taken = new ArrayList<>();
        for (int offset = 0; offset < range.size() && taken.size() < wanted; offset++) {
            if (lock(range.start() + offset, 1, false)) {
                taken.add(offset);
            }
        }
        return taken;
    }

    private boolean lock(long start, long size, boolean shared) throws IOException {
        FileLock lock = file.tryLock(start, size, shared);
        if (lock != null) {
            heldByStart.put(start, lock);
        }
        return lock != null;
    }

    @Override
    public void unlock(SlotRange range) throws IOException {
        SortedMap<Long, FileLock> within = heldByStart.subMap(range.start(), range.start() + range.size());
        for (FileLock lock : within.values()) {
            lock.release();
        }
        within.clear();
    }

    /** Numbers a step that no agent owns. Whoever makes the directory of a number has it. */
    int claimNumber(int least) throws IOException {
        FileLock mutex = file.lock(SlotRange.MUTEX.start(), SlotRange.MUTEX.size(), false);
        try (mutex) {
            for (int number = Math.max(least, StepCounter.read(file)); ; number++) {
                Path directory = job.stepDirectory(job.stepId(number));
                if (directory.toFile().mkdir()) {
                    Files.createFile(directory.resolve(StepProtocol.RUNNING_FILE));
                    StepCounter.write(file, number + 1);
                    return number;
                }
                if (!Files.isDirectory(directory)) {
                    throw new IOException(directory + ": cannot be created");
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
