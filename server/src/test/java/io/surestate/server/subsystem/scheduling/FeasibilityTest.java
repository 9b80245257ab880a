package io.surestate.server.subsystem.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.scheduler.policy.Policies;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.LoneServer;
import io.surestate.server.fixture.NoAgent;
import io.surestate.server.subsystem.job.JobAdmission;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FeasibilityTest {
    private final LoneServer server = LoneServer.leading();
    private final Feasibility feasibility = new Feasibility(
            new DefaultScheduler("default", new Policies().named("bestfit").orElseThrow(), new SplittableRandom(1)));

    private Optional<Refused> refusal(int tasks, long millicores) {
        return refusal(LoneServer.job("job", tasks, millicores));
    }

    private Optional<Refused> refusal(Job job) {
        return feasibility.refusal(
                server.core().applyLoop().views().newest().state(), JobAdmission.admit(job, "default", "anonymous"));
    }

    private void register(String node) {
        server.core().agents().hello(new NoAgent(), LoneServer.hello(node, "i", 4));
        server.settle();
    }

    /** A tray without a domain has yet to register with its fabric. */
    private void registerTray(String node, String domain) {
        Hello.Builder hello = LoneServer.hello(node, "i", 4).toBuilder();
        if (domain.isEmpty()) {
            hello.getConditionsBuilder()
                    .addConditionsBuilder()
                    .setName("nvlink-fabric")
                    .setReason("registering");
        } else {
            hello.getSpecBuilder().addDomainsBuilder().setLevel("nvlink").setName(domain);
        }
        server.core().agents().hello(new NoAgent(), hello.build());
        server.settle();
    }

    private Optional<Refused> refusalInOneDomain(int nodes) {
        Job.Builder job = LoneServer.job("job", nodes, 4_000).toBuilder();
        job.getSpecBuilder().getGroupsBuilder(0).getTopologyBuilder().setWithin("nvlink");
        return refusal(job.build());
    }

    @Test
    void aBrokenDriverPromisesNoDomainInAClusterWithoutTrays() {
        Hello.Builder hello = LoneServer.hello("n1", "i", 4).toBuilder();
        hello.getConditionsBuilder()
                .addConditionsBuilder()
                .setName("nvidia-driver")
                .setReason("not loaded");
        server.core().agents().hello(new NoAgent(), hello.build());
        register("n2");
        assertThat(refusalInOneDomain(2)).isPresent();

        registerTray("n3", new UUID(0, 1) + ".1");
        assertThat(refusalInOneDomain(2)).isEmpty();
    }

    @Test
    void aJobWaitsForTraysThatHaveYetToRegisterWithTheirFabric() {
        registerTray("n1", "");
        registerTray("n2", "");
        assertThat(refusalInOneDomain(2)).isEmpty();
        assertThat(refusalInOneDomain(3)).isPresent();

        registerTray("n1", new UUID(0, 1) + ".1");
        assertThat(refusalInOneDomain(2)).isEmpty();
        registerTray("n2", new UUID(0, 2) + ".1");
        assertThat(refusalInOneDomain(2)).isPresent();
    }

    @Test
    void aJobWaitsForARackThatIsPartitionedButNotForALargerOne() {
        registerTray("n1", new UUID(0, 1) + ".1");
        registerTray("n2", new UUID(0, 1) + ".2");
        registerTray("n3", new UUID(0, 2) + ".1");

        assertThat(refusalInOneDomain(2)).isEmpty();
        assertThat(refusalInOneDomain(3)).isPresent();
    }

    @Test
    void aNamedChannelWithoutNvlinkDomainsIsRefusedByItsOwnKey() {
        register("n1");
        Job.Builder job = LoneServer.job("job", 1, 1_000).toBuilder();
        job.getSpecBuilder()
                .setImexChannel("kv")
                .getGroupsBuilder(0)
                .getResourcesBuilder()
                .addDevicesBuilder()
                .setKind(DeviceKind.DEVICE_KIND_GPU)
                .setCount(1);

        assertThat(refusal(job.build()).orElseThrow())
                .hasMessageContaining("imexChannel: \"kv\" (expected: a cluster with NVLink");
    }

    @Test
    void nothingIsRefusedBeforeAnyNodeIsThere() {
        assertThat(refusal(1, 64_000)).isEmpty();
    }

    @Test
    void whatCouldNeverRunIsRefusedWithTheReason() {
        register("n1");
        assertThat(refusal(4, 1_000)).isEmpty();
        assertThat(refusal(5, 1_000)).hasValueSatisfying(refused -> {
            assertThat(refused.detail().getCode()).isEqualTo(ErrorCode.ERROR_CODE_UNSATISFIABLE);
            assertThat(refused.getMessage())
                    .contains("group g: 4 of 5 tasks fit")
                    .contains("1000m cpu more on n1")
                    .contains("--allow-future");
        });
    }

    @Test
    void whatIsOnlyFullNowIsNotRefused() {
        register("n1");
        server.submit(LoneServer.job("holder", 4, 1_000));
        server.advance(500);
        assertThat(server.state().counts().allocations()).isEqualTo(4);
        assertThat(refusal(1, 2_000)).isEmpty();
    }

    @Test
    void hardwareThatComesIsSeenAndOtherSchedulersAreLeftAlone() {
        register("n1");
        assertThat(refusal(8, 1_000)).isPresent();
        Job elsewhere = LoneServer.job("job", 8, 1_000);
        assertThat(refusal(elsewhere.toBuilder()
                        .setSpec(elsewhere.getSpec().toBuilder().setScheduler("mine"))
                        .build()))
                .isEmpty();
        register("n2");
        assertThat(refusal(8, 1_000)).isEmpty();
    }
}
