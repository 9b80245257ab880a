package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.JobType;
import java.util.List;
import java.util.Optional;

/** Checks that a job which starts on free nodes gets those that have its data sets, or else those with the bandwidth for its type. */
record PreferenceRule(Findings findings, Model model, Step step) {
    void check(Taker taker) {
        Gang gang = taker.gang();
        if (taker.kind() != Taker.Kind.START || !step.victims().isEmpty() || prefersOtherNodes(gang)) {
            return;
        }
        if (model.nodesWithData(taker) != 0) {
            check(Check.STARTS_PREFER_THEIR_DATA, taker, model.nodesWithData(taker));
        } else if (taker.slots().size() == 1
                && gang.isRigid()
                && taker.amounts().gpus() > 0) {
            int own = rank(gang, step.placed().getFirst().host());
            int gigabits = step.placed().getFirst().host().equipment().gigabits();
            if ((model.inService & model.nodes(host -> host.equipment().gigabits() != gigabits)) != 0) {
                check(Check.STARTS_PREFER_THEIR_BANDWIDTH, taker, model.nodes(host -> rank(gang, host) < own));
            }
        }
    }

    /** The nodes of a window, those that a reservation lends, and the spread of a service or of a named channel count more. */
    private boolean prefersOtherNodes(Gang gang) {
        return gang.job().hasReplicaOf()
                || !gang.spec().getImexChannel().isEmpty()
                || (gang.limit() != Gang.FOR_EVER && !model.reservations.isEmpty())
                || model.policy.hasOpenWindow(gang, model.now);
    }

    /** Lower ranks are better. Training wants the most unclaimed bandwidth, and batch work leaves it the fastest nodes. */
    private int rank(Gang gang, Host host) {
        int total = host.equipment().gigabits();
        return gang.spec().getType() == JobType.JOB_TYPE_AI_TRAINING ? model.claimedGigabits(host) - total : total;
    }

    /** A job neither waits for the nodes that it prefers, nor overrides a reservation for them. */
    private boolean isAwaited(Host host) {
        return model.allocations(host).anyMatch(one -> one.getState() == AllocationState.ALLOCATION_STATE_RELEASING)
                || model.reservations.stream()
                        .anyMatch(one -> one.reserved().nodes().contains(host.name()));
    }

    /** Each rack that is an NVLink domain is an outer domain of its own. */
    private static boolean isInOuterDomains(List<Host> hosts) {
        return hosts.getFirst().equipment().channels() > 0
                && hosts.stream().map(Host::rack).distinct().count() > 1;
    }

    private void check(Check check, Taker taker, int preferred) {
        Optional<List<Host>> better = (Held.nodes(step.placed()) & ~preferred) == 0
                ? Optional.empty()
                : Trial.entitled(model, taker)
                        .onlyOn(preferred & ~model.nodes(this::isAwaited))
                        .onRacks(step.racks())
                        .find(List.of(), 0);
        findings.check(
                check,
                model,
                better.isEmpty()
                        || findings.excuses(
                                Corner.COPIES_IN_SEVERAL_OUTER_DOMAINS,
                                check == Check.STARTS_PREFER_THEIR_DATA
                                        && taker.isClose()
                                        && isInOuterDomains(better.get())),
                () -> step + ", but it fits on "
                        + better.orElseThrow().stream().map(Host::name).toList());
    }
}
