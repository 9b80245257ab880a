package io.surestate.cli.slurm.step;

import io.surestate.api.StepProtocol;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Divides a job's CPUs and GPUs among concurrent steps. Each is one byte of a file, which srun locks, so the kernel
 * frees it however srun ends. Not thread-safe.
 */
final class Slots implements AutoCloseable {
    private static final long PER_KIND = 1 << 20;
    private final FileChannel file;
    private final boolean overlap;
    private final List<FileLock> held = new ArrayList<>();

    /** A step's part of one node; {@code gpus} are indexes among the job's there. */
    record Share(JobAllocation.Host host, int firstRank, int tasks, List<Integer> gpus) {}

    /** @param overlap whether to ignore other steps */
    Slots(Path state, boolean overlap) throws IOException {
        this.file = FileChannel.open(
                state.resolve(StepProtocol.SLOTS_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        this.overlap = overlap;
    }

    /** Takes all that the step needs, or nothing. */
    List<Share> tryTake(List<StepRequest> components) throws IOException {
        FileLock turn = file.lock(0, 1, false);
        try {
            List<Share> shares = new ArrayList<>();
            for (StepRequest request : components) {
                if (!take(request, shares)) {
                    releaseFrom(0);
                    return List.of();
                }
            }
            return shares;
        } finally {
            turn.release();
        }
    }

    private boolean take(StepRequest request, List<Share> shares) throws IOException {
        int first = shares.size();
        int rank = shares.stream().mapToInt(Share::tasks).sum();
        for (JobAllocation.Host host : request.candidates()) {
            int tasks = request.tasks().get(shares.size() - first);
            int cpus = (int) Math.min(host.cpus(), (long) tasks * request.cpusPerTask());
            int before = held.size();
            long start = 1 + 2 * PER_KIND * host.index();
            List<Integer> gpus = take(start + PER_KIND, host.gpus(), request.gpusFor(tasks));
            if (gpus.size() < request.gpusFor(tasks)
                    || take(start, host.cpus(), cpus).size() < cpus) {
                releaseFrom(before);
                continue;
            }
            shares.add(new Share(host, rank, tasks, gpus));
            rank += tasks;
            if (shares.size() - first == request.tasks().size()) {
                return true;
            }
        }
        return false;
    }

    private List<Integer> take(long start, int existing, int wanted) throws IOException {
        if (overlap || wanted == 0 || lock(start, wanted)) {
            return IntStream.range(0, wanted).boxed().toList();
        }
        List<Integer> taken = new ArrayList<>();
        for (int slot = 0; slot < existing && taken.size() < wanted; slot++) {
            if (lock(start + slot, 1)) {
                taken.add(slot);
            }
        }
        return taken;
    }

    private boolean lock(long position, int size) throws IOException {
        FileLock lock = file.tryLock(position, size, false);
        return lock != null && held.add(lock);
    }

    private void releaseFrom(int first) throws IOException {
        while (held.size() > first) {
            held.remove(held.size() - 1).release();
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
