package io.surestate.scheduler.cluster.wait;

import io.surestate.api.WaitReasons;
import io.surestate.api.v1.WaitCode;
import io.surestate.api.v1.WaitReason;
import io.surestate.scheduler.AvoidedNodes;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.NodeScope;
import io.surestate.scheduler.PendingGang;
import io.surestate.scheduler.calendar.Window;
import io.surestate.scheduler.capacity.DomainAccount;
import io.surestate.scheduler.cluster.memory.Dependency;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.pending.Feasibility;
import io.surestate.scheduler.cluster.pending.PendingJobs;
import io.surestate.scheduler.cluster.pending.SearchFailure;
import io.surestate.scheduler.cluster.usage.UsageTracker;
import io.surestate.scheduler.filter.FileSystemFilter;
import io.surestate.scheduler.view.DomainViews;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the code for a job that did not fit. It blames a constraint only if the job would fit without it, and searches
 * only if the cluster has such a constraint. Not thread-safe.
 */
final class WaitClassifier {
    /** At most this many reservations are tried one by one. */
    private static final int WINDOWS_MAX = 4;

    private static final Key<Void, Boolean> IMPAIRED = new Key<>(Dependency.INVENTORY);

    private final UsageTracker tracker;
    private final Feasibility feasibility;
    private final DefaultScheduler present;

    /** @param present has been shown the nodes of the tracker's state */
    WaitClassifier(UsageTracker tracker, DefaultScheduler present) {
        this.tracker = tracker;
        this.feasibility = new Feasibility(tracker);
        this.present = present;
    }

    /**
     * Classifies the failure of a job that would fit the empty cluster, and that no quota holds back.
     *
     * @param behindHead whether something that it could use is reserved for a job ahead of it
     * @param shortage the budget or fabric pool that alone keeps it from fitting
     */
    WaitReason classify(
            PendingJobs.Entry job,
            SearchFailure.Limits limits,
            boolean behindHead,
            Optional<DomainAccount.Shortage> shortage) {
        List<Window> closed = limits.closed();
        Optional<WaitReason> amount = tracker.state().domains().isEmpty()
                ? Optional.empty()
                : shortage.flatMap(found -> DomainViews.waitReason(tracker.state(), found));
        if (amount.isPresent()) {
            return amount.get();
        }
        PendingGang gang = job.gangOnAnyDomains(tracker).smallest().withDomainsMax(limits.domainsMax());
        FileSystemFilter.Needs files = job.requests().traits.files();
        if (files.hungPaths().isEmpty() && files.checkpoints().isEmpty()) {
            if (!files.isEmpty() && waitsForFileSystem(job, gang, closed) && feasibility.fitsWithAllFileSystems(job)) {
                return WaitReasons.of(WaitCode.WAIT_CODE_DATA_SET_ROOM);
            }
        } else if (waitsForFileSystem(job, gang, closed)) {
            return files.hungPaths().isEmpty()
                    ? WaitReasons.of(
                            WaitCode.WAIT_CODE_CHECKPOINT_LOCATION,
                            files.checkpoints().orElseThrow().getNode())
                    : WaitReasons.of(
                            WaitCode.WAIT_CODE_FILE_SYSTEM, files.hungPaths().get(0));
        }
        String channel = job.requests().traits.channel().channel();
        if (!channel.isEmpty() && waitsForChannel(job, gang, closed)) {
            return WaitReasons.of(WaitCode.WAIT_CODE_NAMED_CHANNEL, channel);
        }
        if (isImpaired() && !feasibility.fitsUsableNodes(job)) {
            return WaitReasons.of(
                    feasibility.fitsSchedulableNodes(job)
                            ? WaitCode.WAIT_CODE_DEVICES_UNAVAILABLE
                            : WaitCode.WAIT_CODE_NODES_UNAVAILABLE);
        }
        return filtered(gang, closed)
                .orElseGet(
                        () -> WaitReasons.of(behindHead ? WaitCode.WAIT_CODE_PRIORITY : WaitCode.WAIT_CODE_RESOURCES));
    }

    /** Returns whether the nodes that reach its paths could never hold the job, or it would fit now on the others. */
    private boolean waitsForFileSystem(PendingJobs.Entry job, PendingGang gang, List<Window> closed) {
        return (!feasibility.fitsUsableNodes(job) && !feasibility.isTooLargeForChannel(job))
                || (!probeOutside(gang, closed) && probeOutside(gang.ignoringFileSystems(), closed));
    }

    /** Returns whether the nodes that its named IMEX channel allows could never hold the job, or it would fit now only on the others. */
    private boolean waitsForChannel(PendingJobs.Entry job, PendingGang gang, List<Window> closed) {
        return feasibility.isTooLargeForChannel(job)
                || (!probeOutside(gang, List.of()) && probeOutside(gang.ignoringChannel(), closed));
    }

    /** Returns whether any registered node or device is out of service. */
    private boolean isImpaired() {
        return tracker.memory()
                .get(
                        IMPAIRED,
                        () -> tracker.state().nodes().stream()
                                .filter(NodeEntry::registered)
                                .anyMatch(node -> !node.schedulable()
                                        || !node.deviceConditions().isEmpty()
                                        || node.node().getStatus().getQuarantinedCount() > 0));
    }

    private Optional<WaitReason> filtered(PendingGang gang, List<Window> closed) {
        PendingGang anywhere = gang.avoiding(AvoidedNodes.NONE
                .withOversized(gang.avoided().oversized())
                .withChannel(gang.avoided().channel()));
        boolean avoids = !gang.avoided().excluded().isEmpty();
        if ((closed.isEmpty() && !avoids) || !probeOutside(anywhere, List.of())) {
            return Optional.empty();
        }
        if (!closed.isEmpty() && !probeOutside(anywhere, closed)) {
            Window window = blocking(anywhere, closed);
            return Optional.of(
                    window.preallocated()
                            ? WaitReasons.of(WaitCode.WAIT_CODE_PREALLOCATION)
                            : WaitReasons.of(WaitCode.WAIT_CODE_RESERVATION, window.name()));
        }
        return avoids && !probeOutside(gang, closed)
                ? Optional.of(WaitReasons.of(WaitCode.WAIT_CODE_FAILED_NODES))
                : Optional.empty();
    }

    /** Returns a window without which the gang would fit, or else one that has nodes on which it would fit. */
    private Window blocking(PendingGang gang, List<Window> closed) {
        return closed.stream()
                .limit(WINDOWS_MAX)
                .filter(window -> closed.size() == 1
                        || probeOutside(
                                gang,
                                closed.stream()
                                        .filter(other -> !other.equals(window))
                                        .toList()))
                .findFirst()
                .or(() -> {
                    Set<String> nodes = present.probe(gang, NodeScope.ALL);
                    return closed.stream()
                            .filter(window -> nodes.stream().anyMatch(window::hasNode))
                            .findFirst();
                })
                .orElse(closed.get(0));
    }

    private boolean probeOutside(PendingGang gang, List<Window> closed) {
        return !present.probe(gang, NodeScope.outside(closed)).isEmpty();
    }
}
