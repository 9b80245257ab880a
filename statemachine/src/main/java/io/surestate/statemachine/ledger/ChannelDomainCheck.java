package io.surestate.statemachine.ledger;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ConflictKind;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Placement;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NamedChannels;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Keeps all tasks of a job with an {@code imexChannel} in the NVLink domain of that channel, whichever scheduler places them. */
final class ChannelDomainCheck {
    private ChannelDomainCheck() {}

    /**
     * Checks a gang of a plan. What its own job gives up does not bind it.
     *
     * @param before the state before the gang's evictions, which is the one that its scheduler has seen
     */
    static void ofGang(ClusterState before, GangPlacement gang, Conflicts conflicts) {
        JobEntry entry = before.job(gang.getJobUid())
                .filter(found -> NamedChannels.isMember(found.job()))
                .orElse(null);
        if (entry == null) {
            return;
        }
        boolean keeps = gang.getMove().isEmpty() && ImexChoice.keepsItsTasks(entry);
        Set<String> evicted = gang.getEvictionsList().stream()
                .map(eviction -> eviction.getAllocation().getId())
                .collect(Collectors.toCollection(TreeSet::new));
        check(
                before,
                entry.job(),
                member -> !member.getTask().getJobUid().equals(gang.getJobUid())
                        || (keeps && !evicted.contains(member.getId())),
                gang.getPlacementsList().stream().map(Placement::getNode).toList(),
                conflicts);
    }

    /** Checks the allocations of one held gang again, since cliques may have changed meanwhile. */
    static void ofHeld(ClusterState state, List<Allocation> held, Conflicts conflicts) {
        held.stream()
                .limit(1)
                .flatMap(first -> state.job(first.getTask().getJobUid()).stream())
                .map(JobEntry::job)
                .filter(NamedChannels::isMember)
                .forEach(job -> check(
                        state,
                        job,
                        any -> true,
                        held.stream().map(Allocation::getNode).toList(),
                        conflicts));
    }

    private static void check(
            ClusterState state, Job job, Predicate<Allocation> counts, List<String> nodes, Conflicts conflicts) {
        String wanted = NamedChannels.domain(state, job, counts);
        for (int i = 0; i < nodes.size(); i++) {
            String domain = Supernodes.nvlinkDomain(
                    state.node(nodes.get(i)).orElseThrow().node().getSpec());
            wanted = wanted.isEmpty() ? domain : wanted;
            if (domain.isEmpty() || !domain.equals(wanted)) {
                conflicts.aboutPlacement(i);
                conflicts.add(
                        ConflictKind.CONFLICT_KIND_NODE,
                        nodes.get(i),
                        "NVLink domain",
                        domain,
                        (wanted.isEmpty() ? "one" : wanted) + ", for imexChannel "
                                + job.getSpec().getImexChannel());
            }
        }
        conflicts.aboutTheGang();
    }
}
