package io.surestate.statemachine.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.PlanConflict;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An external scheduler places the members, so the ledger alone keeps them together. */
class NamedChannelsTest extends ImexCluster {
    private int jobs;

    @BeforeEach
    void twoRacks() {
        cluster.run(Commands.raiseLevel(FeatureLevels.NAMED_CHANNELS));
        node("a1", 4, A + 1, 8);
        node("a2", 4, A + 1, 8);
        node("b1", 4, B + 1, 8);
    }

    private String submit(String channel, int tasks) {
        JobSpec.Builder spec = gpus(tasks).setImexChannel(channel).setScheduler(Plans.SCHEDULER);
        spec.getGroupsBuilder(0).getResourcesBuilder().clearCpuMillicores().clearMemoryBytes();
        return cluster.submit("job-" + jobs++, spec.build()).getUid();
    }

    /** Each place is a node and a device, such as {@code a1/0}. */
    private GangPlacement.Builder gang(String uid, String... places) {
        GangPlacement.Builder gang = GangPlacement.newBuilder()
                .setJobUid(uid)
                .setGeneration(cluster.job(uid).getGeneration())
                .setAttempt(cluster.job(uid).getStatus().getAttempt());
        for (String place : places) {
            gang.addPlacements(
                    Plans.on(cluster, place.substring(0, 2), Plans.device(Integer.parseInt(place.substring(3))))
                            .toBuilder()
                            .setGroup(cluster.job(uid).getSpec().getGroups(0).getName())
                            .setIndex(gang.getPlacementsCount()));
        }
        return gang;
    }

    private List<String> conflicts(Envelope command) {
        return cluster.run(command).getPlan().getConflictsList().stream()
                .map(PlanConflict::getMessage)
                .toList();
    }

    private String place(String channel, String... places) {
        String uid = submit(channel, places.length);
        assertThat(conflicts(Plans.commit(gang(uid, places)))).isEmpty();
        return uid;
    }

    private List<String> refusal(String channel, String... places) {
        return conflicts(Plans.commit(gang(submit(channel, places.length), places)));
    }

    @Test
    void jobsOfOneNameShareAChannelThatNoOtherHas() {
        String alone = place("", "a1/0", "a2/0");
        String first = place("kv", "a1/1");
        String other = place("weights", "a1/2");
        String second = place("kv", "a1/3", "a2/1");

        assertThat(numbers(alone)).containsExactly("a1:1", "a2:1");
        assertThat(numbers(first)).containsExactly("a1:2");
        assertThat(numbers(other)).containsExactly("a1:3");
        assertThat(numbers(second)).containsExactly("a1:2", "a2:2");
    }

    @Test
    void theChannelAndItsDomainAreFreeWithTheLastMember() {
        String first = place("kv", "a1/0");
        String second = place("kv", "a2/0");
        cluster.reportAll(first, TaskState.TASK_STATE_SUCCEEDED);

        assertThat(refusal("kv", "b1/0"))
                .singleElement()
                .asString()
                .startsWith("b1 NVLink domain")
                .contains(A + "1, for imexChannel kv");

        cluster.reportAll(second, TaskState.TASK_STATE_SUCCEEDED);
        place("kv", "b1/0");
        assertThat(numbers(place("", "a1/0", "a2/0"))).containsExactly("a1:1", "a2:1");
    }

    @Test
    void theFirstMemberNeedsOneDomainWhoseAgentsAssignChannels() {
        node("c1", 4, "", 0);
        node("d1", 4, "rootless", 0);

        assertThat(refusal("kv", "a1/0", "b1/0")).singleElement().asString().startsWith("b1 NVLink domain");
        assertThat(refusal("kv", "c1/0")).singleElement().asString().startsWith("c1 NVLink domain");
        assertThat(refusal("kv", "d1/0")).singleElement().asString().startsWith("d1 IMEX channels");
    }

    @Test
    void theFirstGangOfAPlanChoosesForTheNext() {
        String first = submit("kv", 1);
        String second = submit("kv", 1);

        assertThat(conflicts(Plans.commit(gang(first, "a1/0"), gang(second, "b1/0"))))
                .singleElement()
                .asString()
                .startsWith("b1 NVLink domain");
    }

    @Test
    void afterARepartitionNewMembersJoinTheLargerPart() {
        place("kv", "a1/0");
        place("kv", "a2/0", "a2/1");
        node("a2", 4, A + 2, 8);

        assertThat(refusal("kv", "a1/1")).hasSize(1);
        assertThat(numbers(place("kv", "a2/2"))).containsExactly("a2:1");
    }

    @Test
    void membersOnLostOrDrainingNodesLetTheNextChoose() {
        place("kv", "a1/0");
        place("kv", "a2/0");
        cluster.loseNode("a1");
        assertThat(refusal("kv", "b1/0")).hasSize(1);

        cluster.run(Envelope.newBuilder()
                .setCordonNode(CordonNode.newBuilder().setNode("a2").setDrain(true))
                .build());

        assertThat(numbers(place("kv", "b1/0"))).containsExactly("b1:1");
    }

    @Test
    void aHoldChoosesTheDomainAndIsCheckedAgainWhenItIsConfirmed() {
        String held = submit("kv", 1);
        cluster.run(Plans.hold(600_000, gang(held, "a1/0")));
        assertThat(refusal("kv", "b1/0")).hasSize(1);
        place("kv", "a2/0", "a2/1");
        Envelope confirm = Plans.confirm(allocations(held).get(0).getHold());

        node("a1", 4, A + 2, 8);
        assertThat(conflicts(confirm)).singleElement().asString().startsWith("a1 NVLink domain");

        node("a1", 4, A + 1, 8);
        assertThat(conflicts(Plans.confirm(allocations(held).get(0).getHold()))).isEmpty();
    }

    @Test
    void onlyALoneMemberCanMoveToAnotherDomain() {
        String moving = place("kv", "a1/0");
        String other = place("kv", "a2/0");
        GangPlacement.Builder move = gang(moving, "b1/0")
                .setMove("asked")
                .addEvictions(Plans.evict(allocations(moving).get(0)));
        assertThat(conflicts(Plans.commit(move))).singleElement().asString().startsWith("b1 NVLink domain");

        cluster.reportAll(other, TaskState.TASK_STATE_SUCCEEDED);

        assertThat(conflicts(Plans.commit(move))).isEmpty();
        assertThat(numbers(moving)).containsExactly("a1:1", "b1:1");
    }
}
