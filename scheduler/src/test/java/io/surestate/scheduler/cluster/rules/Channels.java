package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.statemachine.state.ImexChannels;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Says where the IMEX channels let a gang go. Each rack is an NVLink domain, and its channel 0 is never given to a job. */
record Channels(Model model, Taker taker) {
    /** Returns the nodes of the domain that has the most members of the gang's named channel, or all nodes if it may choose. */
    int ofNamedChannel() {
        Gang gang = taker.gang();
        if (gang.spec().getImexChannel().isEmpty()) {
            return -1;
        }
        int[] members = new int[model.hosts.size()];
        model.gangs.stream()
                .filter(other -> owner(other.job()).equals(owner(gang.job())))
                .filter(other ->
                        !other.uid().equals(gang.uid()) || !taker.kept().isEmpty())
                .flatMap(other -> other.held().stream())
                .filter(held -> stays(held.host()))
                .forEach(held -> members[held.host().rack()]++);
        int most = Arrays.stream(members).max().orElseThrow();
        return most == 0
                ? -1
                : nodes(IntStream.range(0, members.length)
                        .filter(rack -> members[rack] == most)
                        .limit(1));
    }

    private boolean stays(Host host) {
        NodeStatus status = model.state.node(host.name()).orElseThrow().node().getStatus();
        return status.getState() != NodeState.NODE_STATE_LOST
                && !status.getCordon().getDrain();
    }

    /** Returns the nodes of the domains that have a free channel, or the gang's own. A task has its channel until it has stopped. */
    int withChannel() {
        Gang gang = taker.gang();
        if (model.hosts.getFirst().equipment().channels() == 0
                || gang.spec().getGroupsList().stream()
                        .allMatch(group -> Amounts.of(group).gpus() == 0)) {
            return -1;
        }
        return nodes(model.hosts.stream().filter(this::hasChannel).mapToInt(Host::rack));
    }

    private boolean hasChannel(Host host) {
        Set<String> owners = new HashSet<>();
        model.hosts.stream()
                .filter(other -> other.rack() == host.rack())
                .flatMap(model::allocations)
                .filter(Allocation::hasImexChannel)
                .map(ImexChannels::ownerOf)
                .forEach(owners::add);
        model.gangs.stream().filter(gang -> hasGpus(gang.held(), host)).forEach(gang -> owners.add(owner(gang.job())));
        Job job = taker.gang().job();
        return owners.size() < host.equipment().channels() - 1
                || hasGpus(taker.kept(), host)
                || (!job.getSpec().getImexChannel().isEmpty() && owners.contains(owner(job)));
    }

    private static boolean hasGpus(List<Held> all, Host inRackOf) {
        return all.stream()
                .anyMatch(held ->
                        held.host().rack() == inRackOf.rack() && held.amounts().gpus() > 0);
    }

    private static String owner(Job job) {
        return ImexChannels.ownerOf(job);
    }

    private int nodes(IntStream racks) {
        Set<Integer> numbers = racks.boxed().collect(Collectors.toSet());
        return model.nodes(host -> numbers.contains(host.rack()));
    }
}
