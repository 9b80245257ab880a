package io.surestate.operator.server;

import io.surestate.api.v1.ServerRole;
import io.surestate.operator.server.Member.PodState;
import io.surestate.operator.server.Member.Volume;
import io.surestate.operator.server.Step.Action;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides the next step from what is observed alone, so that it needs no memory. It deletes only the volume of a
 * server that a leader with a quorum does not count, and stops a healthy voter only while all others are healthy.
 *
 * @param members by ordinal
 * @param wanted the number of servers in the spec
 * @param quorum whether a leader has just served a linearizable read
 * @param bootstrapping whether a pod exists that would form a new cluster on an empty volume
 */
record ServerPlanner(List<Member> members, int wanted, boolean quorum, boolean bootstrapping) {
    /** Empty if the servers are as the spec says. */
    Optional<Step> next() {
        Optional<Step> repair = first(Action.RESTART, member -> member.outdated() && member.down());
        if (!quorum) {
            return repair.or(() -> first(Action.RESTART, member -> member.outdated() && member.empty()))
                    .or(() -> first(Action.WAIT, member -> member.ordinal() < wanted && member.down()))
                    .or(() -> Optional.of(new Step(Action.WAIT, 0)));
        }
        return first(
                        Action.DELETE_VOLUME,
                        member -> !member.voter() && member.volume() != Volume.ABSENT && leaves(member))
                .or(() -> first(Action.REMOVE, member -> member.voter() && member.empty()))
                .or(() -> repair)
                .or(() -> first(Action.RESTART, member -> member.outdated() && !member.voter() && !leaves(member)))
                .or(() -> first(Action.ADD, this::canJoin))
                .or(this::removal)
                .or(this::restart)
                .or(() -> first(
                        Action.WAIT, member -> !member.healthy() && (member.voter() || member.ordinal() < wanted)));
    }

    /** The replicas of the StatefulSet: a voter keeps its pod until it is removed. */
    int replicas(int present) {
        int needed = quorum
                ? members.stream()
                        .filter(Member::voter)
                        .mapToInt(voter -> voter.ordinal() + 1)
                        .max()
                        .orElse(0)
                : present;
        return Math.max(wanted, needed);
    }

    private boolean leaves(Member member) {
        return member.ordinal() >= wanted || member.volume() == Volume.TO_REPLACE;
    }

    /** No server joins while a lost volume could still start a second cluster under the same name. */
    private boolean canJoin(Member member) {
        return !bootstrapping
                && !member.voter()
                && !leaves(member)
                && member.pod() != PodState.ABSENT
                && (member.empty() || member.role() == ServerRole.SERVER_ROLE_JOINING);
    }

    private Optional<Step> removal() {
        boolean complete = voters() >= Math.max(wanted, 2) && allHealthy();
        return members.stream()
                .filter(member -> member.voter() && leaves(member) && (complete || !member.healthy()))
                .max(Comparator.comparingInt(Member::ordinal))
                .map(member -> new Step(
                        member.volume() == Volume.IN_USE ? Action.MARK_VOLUME : Action.REMOVE, member.ordinal()));
    }

    /** Two voters have no quorum without either. */
    private Optional<Step> restart() {
        if (!allHealthy() || voters() == 2) {
            return Optional.empty();
        }
        return first(Action.RESTART, member -> member.outdated() && member.voter() && !member.leads())
                .or(() -> first(Action.RESTART, member -> member.outdated() && member.leads()));
    }

    private long voters() {
        return members.stream().filter(Member::voter).count();
    }

    private boolean allHealthy() {
        return members.stream().filter(Member::voter).allMatch(Member::healthy);
    }

    private Optional<Step> first(Action action, Predicate<Member> applies) {
        return members.stream().filter(applies).findFirst().map(member -> new Step(action, member.ordinal()));
    }
}
