package io.surestate.statemachine.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobSpec;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.Plans;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Claims on a node with two H100 for an exclusive task that asks for all devices, and at least one of a model. */
class AllDevicesClaimTest {
    private final TestCluster cluster = TestCluster.with();
    private String uid = "";

    @AfterEach
    void close() {
        cluster.close();
    }

    private GangPlacement.Builder gang(int level, String model, int devices) {
        cluster.run(Commands.raiseLevel(level));
        cluster.run(Commands.register(Plans.accelerated("n1", 2)));
        JobSpec.Builder spec = Commands.accelerated(1, 1, model).toBuilder().setScheduler(Plans.SCHEDULER);
        spec.getGroupsBuilder(0).setExclusive(true).setAllDevices(true);
        uid = cluster.submit("a", spec.build()).getUid();
        Claim.Builder claim = Claim.newBuilder().setMemoryBytes(Commands.NODE_MEMORY);
        IntStream.range(0, Commands.CORES).forEach(id -> claim.mergeFrom(Plans.core(id, Plans.WHOLE)));
        IntStream.range(0, devices).forEach(ordinal -> claim.mergeFrom(Plans.device(ordinal)));
        return Plans.gang(cluster, uid)
                .clearPlacements()
                .addPlacements(Plans.on(cluster, "n1", claim.build()).toBuilder()
                        .setGroup(spec.getGroups(0).getName()));
    }

    private boolean runs() {
        return cluster.job(uid).getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING;
    }

    @ParameterizedTest
    @CsvSource({"7,H100,1,true", "7,H100,2,false", "8,H100,1,false", "8,H100,2,true", "8,A100,2,false"})
    void aClaimHasAllDevicesFromLevelEightOn(int level, String model, int devices, boolean accepted) {
        cluster.run(Plans.commit(gang(level, model, devices)));

        assertThat(runs()).isEqualTo(accepted);
    }

    @ParameterizedTest
    @CsvSource({"7,1,false", "8,2,true"})
    void aHoldOfAWholeNodeCanBeConfirmedFromLevelEightOn(int level, int devices, boolean confirmed) {
        GangPlacement.Builder gang = gang(level, "H100", devices);
        String hold = cluster.run(Plans.hold(30_000, gang)).getPlan().getHold().getId();
        assertThat(hold).isNotEmpty();

        cluster.run(Plans.confirm(hold));

        assertThat(runs()).isEqualTo(confirmed);
    }
}
