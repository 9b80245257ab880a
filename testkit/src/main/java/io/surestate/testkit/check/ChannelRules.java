package io.surestate.testkit.check;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks that within the cluster UUID that nodes report, an IMEX channel has one owner, and an owner one channel. The owner is a job, or the jobs of a
 * tenant that name the same channel, which must also be placed beside each other. It shares no code with the ledger. Not thread-safe.
 */
public final class ChannelRules {
    private final Consumer<String> rare;
    private final Map<String, String> domains = new TreeMap<>();
    private final Set<String> outOfService = new TreeSet<>();
    /** This has the tenant and the channel of each job that names one, by its uid. */
    private final Map<String, String> names = new TreeMap<>();

    private final Map<String, Allocation> withDevices = new TreeMap<>();

    /** @param rare receives the cases that a test wants to have seen */
    public ChannelRules(Consumer<String> rare) {
        this.rare = rare;
    }

    /** Takes the next entry, and returns what is wrong after it. */
    public Optional<String> add(AppliedEntry entry) {
        boolean changed = false;
        List<Allocation> ended = new ArrayList<>();
        for (Change change : entry.changes()) {
            if (change instanceof Change.NodePut put) {
                changed |= registered(put.node());
            } else if (change instanceof Change.JobPut put
                    && !put.job().getSpec().getImexChannel().isEmpty()) {
                names.put(
                        put.job().getUid(),
                        "channel " + put.job().getTenant() + "/"
                                + put.job().getSpec().getImexChannel());
            } else if (change instanceof Change.AllocationRemoved removed) {
                Optional.ofNullable(withDevices.remove(removed.allocation().getId()))
                        .ifPresent(ended::add);
            } else if (change instanceof Change.AllocationPut put
                    && put.allocation().hasTask()
                    && put.allocation().getClaim().getDevicesCount() > 0) {
                Optional<String> problem = joining(put.allocation(), ended);
                if (problem.isPresent()) {
                    return problem;
                }
                withDevices.put(put.allocation().getId(), put.allocation());
                changed = true;
            }
        }
        return changed ? sharing() : Optional.empty();
    }

    private String owner(Allocation allocation) {
        return names.getOrDefault(
                allocation.getTask().getJobUid(), "job " + allocation.getTask().getJobUid());
    }

    private String domain(Allocation allocation) {
        return domains.getOrDefault(allocation.getNode(), "");
    }

    /**
     * A new allocation of a named channel must be in a domain that has another, as long as any of those is there to stay.
     *
     * @param ended has the allocations that this entry has released, which its scheduler still saw
     */
    private Optional<String> joining(Allocation added, List<Allocation> ended) {
        if (!names.containsKey(added.getTask().getJobUid()) || withDevices.containsKey(added.getId())) {
            return Optional.empty();
        }
        if (!added.hasImexChannel()) {
            return Optional.of("allocation " + added.getId() + " lacks its " + owner(added));
        }
        List<Allocation> staying = withDevices.values().stream()
                .filter(one -> owner(one).equals(owner(added))
                        && !one.getTask().getJobUid().equals(added.getTask().getJobUid())
                        && one.getState() != AllocationState.ALLOCATION_STATE_RELEASING
                        && !outOfService.contains(one.getNode()))
                .toList();
        if (staying.isEmpty()) {
            return Optional.empty();
        }
        rare.accept("named-channel-shared");
        return Stream.concat(withDevices.values().stream(), ended.stream())
                        .anyMatch(one ->
                                owner(one).equals(owner(added)) && domain(one).equals(domain(added)))
                ? Optional.empty()
                : Optional.of("allocation " + added.getId() + " is in " + domain(added) + ", and its " + owner(added)
                        + " in " + domain(staying.get(0)));
    }

    private boolean registered(Node node) {
        String domain = node.getSpec().getDomainsList().stream()
                .filter(one -> one.getLevel().equals("nvlink"))
                .map(Domain::getName)
                .findFirst()
                .orElse("");
        outOfService.remove(node.getName());
        if (node.getStatus().getState() == NodeState.NODE_STATE_LOST
                || node.getStatus().getCordon().getDrain()) {
            outOfService.add(node.getName());
        }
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
            String cluster = domain(allocation).replaceFirst("[.].*", "");
            String owner = owner(allocation);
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
