package io.surestate.operator.server;

import static io.surestate.api.v1.ServerRole.SERVER_ROLE_FOLLOWER;
import static io.surestate.api.v1.ServerRole.SERVER_ROLE_JOINING;
import static io.surestate.api.v1.ServerRole.SERVER_ROLE_LEADER;
import static io.surestate.api.v1.ServerRole.SERVER_ROLE_UNREACHABLE;
import static io.surestate.api.v1.ServerRole.SERVER_ROLE_WAITING;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ServerRole;
import io.surestate.operator.server.Member.PodState;
import io.surestate.operator.server.Member.Volume;
import io.surestate.operator.server.Step.Action;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ServerPlannerTest {
    private static final List<ServerRole> ROLES = List.of(
            SERVER_ROLE_FOLLOWER,
            SERVER_ROLE_FOLLOWER,
            SERVER_ROLE_FOLLOWER,
            SERVER_ROLE_WAITING,
            SERVER_ROLE_JOINING,
            SERVER_ROLE_UNREACHABLE);

    @Test
    void restartsTheLeaderLast() {
        assertThat(next(3, leader(0, true), follower(1, false), follower(2, true)))
                .contains(new Step(Action.RESTART, 2));
        assertThat(next(3, leader(0, true), follower(1, false), follower(2, false)))
                .contains(new Step(Action.RESTART, 0));
        assertThat(next(3, leader(0, false), follower(1, false), follower(2, false)))
                .isEmpty();
    }

    @Test
    void waitsForAFollowerThatIsBehind() {
        Member behind = new Member(1, PodState.READY, false, Volume.IN_USE, SERVER_ROLE_FOLLOWER, true, false);

        assertThat(next(3, leader(0, true), behind, follower(2, true))).contains(new Step(Action.WAIT, 1));
    }

    @Test
    void replacesOneVolumeAtATimeWhenAllClaimsAreDeleted() {
        Member joining = new Member(2, PodState.NOT_READY, false, Volume.IN_USE, SERVER_ROLE_UNREACHABLE, false, false);

        assertThat(next(
                        3,
                        marked(0, SERVER_ROLE_LEADER),
                        marked(1, SERVER_ROLE_FOLLOWER),
                        marked(2, SERVER_ROLE_FOLLOWER)))
                .contains(new Step(Action.REMOVE, 2));
        assertThat(next(3, marked(0, SERVER_ROLE_LEADER), marked(1, SERVER_ROLE_FOLLOWER), joining))
                .contains(new Step(Action.WAIT, 2));
    }

    @Test
    void keepsTheVolumeOfASingleServer() {
        assertThat(next(1, marked(0, SERVER_ROLE_LEADER))).isEmpty();
    }

    @Test
    void addsNoServerWhileAPodCouldStillBootstrap() {
        Member waiting = new Member(1, PodState.NOT_READY, false, Volume.IN_USE, SERVER_ROLE_WAITING, false, false);

        assertThat(new ServerPlanner(List.of(leader(0, true), waiting), 3, true, true).next())
                .contains(new Step(Action.RESTART, 0));
        assertThat(next(3, leader(0, false), waiting)).contains(new Step(Action.ADD, 1));
    }

    @Test
    void noStepEndangersDataInAnyState() {
        Random random = new Random(1);
        for (int round = 0; round < 100_000; round++) {
            boolean quorum = random.nextInt(5) > 0;
            List<Member> members = IntStream.range(0, 5)
                    .mapToObj(ordinal -> anyMember(random, ordinal, quorum))
                    .toList();
            ServerPlanner planner = new ServerPlanner(members, 1 + 2 * random.nextInt(3), quorum, false);
            planner.next()
                    .ifPresent(step -> assertThat(isSafe(planner, step))
                            .as("%s in %s", step, planner)
                            .isTrue());
            assertThat(members.stream().filter(Member::voter).allMatch(voter -> voter.ordinal() < planner.replicas(3)))
                    .isTrue();
        }
    }

    private static boolean isSafe(ServerPlanner planner, Step step) {
        Member target = planner.members().get(step.ordinal());
        List<Member> others = planner.members().stream()
                .filter(member -> member.voter() && !member.equals(target))
                .toList();
        boolean spare = !target.healthy() || others.stream().allMatch(Member::healthy);
        return switch (step.action()) {
            case DELETE_VOLUME -> planner.quorum() && !target.voter();
            case MARK_VOLUME, REMOVE -> planner.quorum() && spare && (!target.healthy() || !others.isEmpty());
            case RESTART -> target.outdated() && spare && (!target.healthy() || others.size() != 1);
            case ADD -> planner.quorum() && !target.voter() && target.volume() != Volume.TO_REPLACE;
            case WAIT -> true;
        };
    }

    private static Member anyMember(Random random, int ordinal, boolean quorum) {
        boolean leads = quorum && ordinal == 0;
        PodState pod = random.nextInt(4) > 0
                ? PodState.READY
                : List.of(PodState.values()).get(random.nextInt(2));
        return new Member(
                ordinal,
                pod,
                pod != PodState.ABSENT && random.nextBoolean(),
                random.nextInt(4) > 0 ? Volume.IN_USE : List.of(Volume.values()).get(random.nextInt(3)),
                leads ? SERVER_ROLE_LEADER : ROLES.get(random.nextInt(ROLES.size())),
                leads || (quorum && random.nextInt(4) > 0),
                random.nextInt(8) > 0);
    }

    private static Optional<Step> next(int wanted, Member... members) {
        return new ServerPlanner(List.of(members), wanted, true, false).next();
    }

    private static Member leader(int ordinal, boolean outdated) {
        return new Member(ordinal, PodState.READY, outdated, Volume.IN_USE, SERVER_ROLE_LEADER, true, true);
    }

    private static Member follower(int ordinal, boolean outdated) {
        return new Member(ordinal, PodState.READY, outdated, Volume.IN_USE, SERVER_ROLE_FOLLOWER, true, true);
    }

    private static Member marked(int ordinal, ServerRole role) {
        return new Member(ordinal, PodState.READY, false, Volume.TO_REPLACE, role, true, true);
    }
}
