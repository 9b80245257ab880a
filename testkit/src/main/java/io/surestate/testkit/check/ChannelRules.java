package io.surestate.testkit.check;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Node;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks that within the cluster UUID that nodes report, an IMEX channel has one job, and a job one channel. It shares no code with the
 * ledger. Not thread-safe.
 */
public final class ChannelRules {
    private final Consumer<String> rare;
    private final Map<String, String> domains = new TreeMap<>();
    private final Map<String, Allocation> withDevices = new TreeMap<>();

    /** @param rare is told of the cases that a test wants to have seen */
    public ChannelRules(Consumer<String> rare) {
        this.rare = rare;
    }

    /** Takes the next entry, and returns what is wrong after it. */
    public Optional<String> add(AppliedEntry entry) {
        boolean changed = false;
        for (Change change : entry.changes()) {
            if (change instanceof Change.NodePut put) {
                changed |= registered(put.node());
            } else if (change instanceof Change.AllocationRemoved removed) {
                withDevices.remove(removed.allocation().getId());
            } else if (change instanceof Change.AllocationPut put
                    && put.allocation().hasTask()
                    && put.allocation().getClaim().getDevicesCount() > 0) {
                withDevices.put(put.allocation().getId(), put.allocation());
                changed = true;
            }
        }
        return changed ? sharing() : Optional.empty();
    }

    private boolean registered(Node node) {
        String domain = node.getSpec().getDomainsList().stream()
                .filter(one -> one.getLevel().equals("nvlink"))
                .map(Domain::getName)
                .findFirst()
                .orElse("");
        boolean changed = !domain.equals(domains.put(node.getName(), domain));
        if (changed
                && withDevices.values().stream()
                        .anyMatch(one -> one.hasImexChannel() && one.getNode().equals(node.getName()))) {
            rare.accept("clique-change-under-channel");
        }
        return changed;
    }

    private Optional<String> sharing() {
        Map<List<Object>, String> owners = new LinkedHashMap<>();
        Map<List<String>, Integer> channels = new LinkedHashMap<>();
        for (Allocation allocation : withDevices.values()) {
            String cluster = domains.getOrDefault(allocation.getNode(), "").replaceFirst("[.].*", "");
            String owner = "job " + allocation.getTask().getJobUid();
            int number = allocation.getImexChannel().getNumber();
            String first = owners.computeIfAbsent(List.of(cluster, number), same -> owner);
            if (number != 0 && !first.equals(owner)) {
                return Optional.of(first + " and " + owner + " hold IMEX channel " + number + " of " + cluster);
            }
            if (allocation.getState() == AllocationState.ALLOCATION_STATE_BOUND
                    && channels.computeIfAbsent(List.of(cluster, owner), same -> number) != number) {
                return Optional.of(owner + " uses two IMEX channels of " + cluster);
            }
        }
        return Optional.empty();
    }
}
