package io.surestate.cli.simulate;

import io.surestate.command.CliException;
import io.surestate.sim.faults.FaultReplay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/** The options of {@code ssctl simulate --faults} for a job whose slices must each lie in one rack. */
final class RackOptions {
    private static final int DEFAULT_CHOICES = 4;

    @Option(
            names = "--rack-nodes",
            paramLabel = "N",
            description =
                    "With --faults: nodes of each rack, such as 18. The job then fills the cluster's racks with slices.")
    private Optional<Integer> rackNodes = Optional.empty();

    @Option(
            names = "--slice-nodes",
            split = ",",
            paramLabel = "N",
            description =
                    "With --rack-nodes: sizes of a slice. The rest of a rack is spare. Default: a rack, and 1 to 3 nodes less.")
    private List<Integer> sliceNodes = List.of();

    @Option(
            names = "--spare-racks",
            split = ",",
            paramLabel = "N",
            description = "With --rack-nodes: numbers of racks that the job leaves empty. Default: 0 to 3.")
    private List<Integer> spareRacks = List.of();

    boolean isGiven() {
        return rackNodes.isPresent() || !sliceNodes.isEmpty() || !spareRacks.isEmpty();
    }

    /** Returns a job for each size of a slice and each number of spare racks. Nodes that fill no whole rack are left out. */
    List<FaultOptions.JobSize> sizes(int clusterNodes) {
        int size = FaultOptions.within(
                "--rack-nodes",
                rackNodes.orElseThrow(() -> CliException.usage(
                        "--rack-nodes: missing (expected: a number, with --slice-nodes and --spare-racks)")),
                1,
                clusterNodes);
        int count = clusterNodes / size;
        List<FaultOptions.JobSize> jobs = new ArrayList<>();
        for (int slice :
                choices("--slice-nodes", sliceNodes, IntStream.range(0, size).map(less -> size - less))) {
            FaultReplay.Racks racks = new FaultReplay.Racks(size, FaultOptions.within("--slice-nodes", slice, 1, size));
            for (int empty : choices("--spare-racks", spareRacks, IntStream.range(0, count))) {
                int gang = (count - FaultOptions.within("--spare-racks", empty, 0, count - 1)) * racks.slices() * slice;
                jobs.add(new FaultOptions.JobSize(gang, count * size - gang, Optional.of(racks)));
            }
        }
        return jobs;
    }

    private static List<Integer> choices(String option, List<Integer> given, IntStream defaults) {
        return FaultOptions.choices(
                option,
                given.isEmpty()
                        ? defaults.limit(DEFAULT_CHOICES).boxed().toList()
                        : given.stream().distinct().toList());
    }
}
