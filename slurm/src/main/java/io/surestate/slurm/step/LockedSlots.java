package io.surestate.slurm.step;

import com.google.common.primitives.Ints;
import io.surestate.api.StepProtocol;
import io.surestate.api.step.NodeSlots;
import io.surestate.api.step.OwnerProtocol;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.StepGrant;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Takes slots in a job whose agent was older than 0.7.0 at its start, as the other sruns of that job do. */
record LockedSlots(JobAllocation job, SlotFile file, SlotSearch search) implements Slots {
    static boolean areUsedBy(JobAllocation job) {
        return !Files.exists(job.state().resolveSibling(OwnerProtocol.SOCKET));
    }

    @Override
    public Optional<StepGrant> take(StepDemand demand, Optional<Integer> seconds) throws IOException {
        Optional<List<NodeSlots>> nodes = search.await(demand, seconds);
        return nodes.isEmpty()
                ? Optional.empty()
                : Optional.of(new StepGrant(
                        file.claimNumber(demand.leastNumber()), nodes.get(), runningSteps(job), List.of()));
    }

    /** Returns the numbers of the steps of this node's srun that run. */
    static List<Integer> runningSteps(JobAllocation job) {
        return Stream.of(Objects.requireNonNullElse(job.state().toFile().list(), new String[0]))
                .flatMap(name -> Stream.ofNullable(Ints.tryParse(name.substring(name.lastIndexOf('.') + 1))))
                .filter(number ->
                        Files.exists(job.stepDirectory(job.stepId(number)).resolve(StepProtocol.RUNNING_FILE)))
                .toList();
    }
}
