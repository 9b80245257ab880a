package io.surestate.cli.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.command.output.AllocationText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Maps allocations to the display names of their owners. */
final class Owners {
    private final Map<String, String> jobNames = new HashMap<>();

    /** Records the job names of one response; {@code names} has one per allocation. */
    void addAll(List<Allocation> allocations, List<String> names) {
        for (int i = 0; i < Math.min(allocations.size(), names.size()); i++) {
            jobNames.put(allocations.get(i).getTask().getJobUid(), names.get(i));
        }
    }

    String of(Allocation allocation) {
        return AllocationText.owner(
                allocation, jobNames.getOrDefault(allocation.getTask().getJobUid(), ""));
    }
}
