package io.surestate.slurm.step;

import io.surestate.api.step.OwnerProtocol;
import io.surestate.api.step.StepDemand;
import io.surestate.api.step.StepGrant;
import io.surestate.api.step.WordReader;
import io.surestate.command.SrunProcess;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Gives a step its number and its part of the job's CPUs and GPUs, which it keeps until its end is recorded. */
interface Slots {
    /** Describes a step's part of one node; {@code gpus} are indexes among the job's there. */
    record Share(JobAllocation.Host host, List<Integer> ranks, int cpus, List<Integer> gpus) {
        int tasks() {
            return ranks.size();
        }

        /** Returns, for each rank of a step, the position of its node among these. */
        static List<Integer> nodeOfEachRank(List<Share> shares) {
            Integer[] nodes = new Integer[shares.stream().mapToInt(Share::tasks).sum()];
            for (int node = 0; node < shares.size(); node++) {
                for (int rank : shares.get(node).ranks()) {
                    nodes[rank] = node;
                }
            }
            return List.of(nodes);
        }
    }

    /** Waits for all that the step needs. Returns empty once it has waited for so many seconds. */
    Optional<StepGrant> take(StepDemand demand, Optional<Integer> seconds) throws IOException;

    /** Takes slots from this node's agent. */
    static Slots ofThisNode(SrunProcess srun) {
        return (demand, seconds) -> grant(srun.askOwner(request(demand, seconds)));
    }

    static String request(StepDemand demand, Optional<Integer> seconds) {
        return OwnerProtocol.ACQUIRE + " " + seconds.orElse(-1) + " " + demand.text();
    }

    static Optional<StepGrant> grant(String answer) throws IOException {
        String[] words = answer.split(" ", 2);
        String rest = words[words.length - 1];
        return switch (words[0]) {
            case OwnerProtocol.GRANTED -> Optional.of(StepGrant.read(new WordReader(rest)));
            case OwnerProtocol.BUSY -> Optional.empty();
            default -> throw new IOException(rest);
        };
    }
}
