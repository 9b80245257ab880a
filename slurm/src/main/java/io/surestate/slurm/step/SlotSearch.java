package io.surestate.slurm.step;

import io.surestate.api.StepProtocol;
import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.SlotRange;
import io.surestate.api.step.StepDemand;
import io.surestate.command.CliContext;
import io.surestate.command.SlotLocks;
import io.surestate.command.SrunProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Finds free slots as an srun up to 0.6.0 does, by polling for exclusive locks. */
record SlotSearch(CliContext context, JobAllocation job, SrunProcess srun, SlotLocks locks) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(StepProtocol.SLOT_POLL_MILLIS);
    private static final Duration MUTEX_INTERVAL = Duration.ofMillis(10);

    /** Waits until it has locked all that the step needs. Returns empty once it has waited for so many seconds. */
    Optional<List<NodeSlots>> await(StepDemand demand, Optional<Integer> seconds) throws IOException {
        // A wait must hold up neither the command service nor the start of other sruns.
        context.caller().attach();
        context.caller().beforeCall(false);
        for (long polls = pollsInQueue(); ; polls++) {
            Optional<List<NodeSlots>> nodes = lockAll(demand);
            if (nodes.isPresent()
                    || (seconds.isPresent() && POLL_INTERVAL.multipliedBy(polls).toSeconds() >= seconds.get())) {
                return nodes;
            }
            if (polls == StepProtocol.SLOT_SILENT_POLLS) {
                srun.printNotice(StepProtocol.SLOT_WAIT_MESSAGE);
            }
            context.pause().sleep(POLL_INTERVAL);
        }
    }

    /** Returns the polls that would have fit into the step's wait before this JVM. It is one more if that wait was announced. */
    private long pollsInQueue() {
        String millis = job.variable(StepProtocol.WAITED_VARIABLE);
        long polls = millis.matches("[0-9]{1,18}") ? Long.parseLong(millis) / StepProtocol.SLOT_POLL_MILLIS : 0;
        return polls == StepProtocol.SLOT_SILENT_POLLS ? polls + 1 : polls;
    }

    private Optional<List<NodeSlots>> lockAll(StepDemand demand) throws IOException {
        while (locks.lockFree(SlotRange.MUTEX, 1).isEmpty()) {
            context.pause().sleep(MUTEX_INTERVAL);
        }
        try {
            Optional<List<NodeSlots>> nodes = demand.place(this::lockNode);
            if (nodes.isEmpty()) {
                locks.unlock(SlotRange.ALL_SLOTS);
            }
            return nodes;
        } finally {
            locks.unlock(SlotRange.MUTEX);
        }
    }

    private Optional<List<Integer>> lockNode(int node, StepDemand.Nodes capacity, int cpus, int devices) {
        try {
            List<Integer> locked = locks.lockFree(SlotRange.ofDevices(node, 0, capacity.devices()), devices);
            if (locked.size() == devices
                    && locks.lockFree(SlotRange.ofCpus(node, capacity.cpus()), cpus)
                                    .size()
                            == cpus) {
                return Optional.of(locked);
            }
            locks.unlock(SlotRange.ofNode(node));
            return Optional.empty();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
