package io.surestate.statemachine.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.CreateReservation;
import io.surestate.log.v1.DeleteReservation;
import io.surestate.log.v1.DeleteTenant;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutTenant;
import io.surestate.log.v1.SetQueueSettings;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.StateEngine;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.row.StoredState;
import io.surestate.statemachine.state.SchedulingPolicy;
import io.surestate.statemachine.store.InMemoryStateStore;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TenantHandlerTest {
    private final TestCluster cluster = TestCluster.with();

    @AfterEach
    void close() {
        cluster.close();
    }

    private void raise() {
        cluster.run(Commands.raiseLevel(FeatureLevels.TENANTS));
    }

    private Outcome put(boolean create, String name, Consumer<TenantUpdate.Builder> fields) {
        TenantUpdate.Builder update = TenantUpdate.newBuilder().setName(name);
        fields.accept(update);
        return cluster.run(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder().setCreate(create).setTenant(update))
                .build());
    }

    private Outcome delete(String name) {
        return cluster.run(Envelope.newBuilder()
                .setDeleteTenant(DeleteTenant.newBuilder().setName(name))
                .build());
    }

    private static Quota memory(long bytes) {
        return Quota.newBuilder().setMemoryBytes(bytes).build();
    }

    @Test
    void preallocationNeedsItsLevelAndStaysUntilItIsTurnedOff() {
        raise();
        assertThat(put(true, "a", tenant -> tenant.setPreallocate(true))
                        .getRejected()
                        .getMessage())
                .startsWith("feature level");

        cluster.run(Commands.raiseLevel(FeatureLevels.PREALLOCATION));
        put(true, "a", tenant -> tenant.setPreallocate(true));
        Tenant changed = put(false, "a", tenant -> tenant.setWeight(2)).getTenant();
        assertThat(ResourceKinds.TENANT.admit(changed).getPreallocate()).isTrue();
        assertThat(put(false, "a", tenant -> tenant.setPreallocate(false)).getTenant())
                .returns("a", Tenant::getName)
                .returns(false, Tenant::getPreallocate);
    }

    @Test
    void needsItsFeatureLevel() {
        cluster.run(Commands.raiseLevel(FeatureLevels.TENANTS - 1));
        List<Outcome> outcomes = List.of(
                put(true, "a", tenant -> {}),
                delete("a"),
                cluster.run(Envelope.newBuilder()
                        .setCreateReservation(CreateReservation.getDefaultInstance())
                        .build()),
                cluster.run(Envelope.newBuilder()
                        .setDeleteReservation(DeleteReservation.getDefaultInstance())
                        .build()),
                cluster.run(Envelope.newBuilder()
                        .setSetQueueSettings(SetQueueSettings.getDefaultInstance())
                        .build()));
        assertThat(outcomes)
                .allSatisfy(outcome ->
                        assertThat(outcome.getRejected().getMessage()).startsWith("feature level"));
    }

    @Test
    void anUpdateKeepsWhatItDoesNotName() {
        raise();
        put(true, "a", tenant -> tenant.setWeight(3).setMax(memory(5)));
        Tenant changed =
                put(false, "a", tenant -> tenant.setPreemptLowerPriority(true)).getTenant();
        assertThat(changed.getWeight()).isEqualTo(3);
        assertThat(changed.getMax()).isEqualTo(memory(5));
        assertThat(cluster.state().policy().tenants()).containsExactly(changed);
        TestCluster.assertRefused(put(true, "a", tenant -> {}), ErrorCode.ERROR_CODE_ALREADY_EXISTS);
        TestCluster.assertRefused(put(false, "b", tenant -> {}), ErrorCode.ERROR_CODE_NOT_FOUND);
    }

    @Test
    void refusesCyclesOrphansAndDeepTrees() {
        raise();
        put(true, "t0", tenant -> {});
        IntStream.range(1, SchedulingLimits.TENANT_DEPTH_MAX)
                .forEach(level -> put(true, "t" + level, tenant -> tenant.setParent("t" + (level - 1))));
        put(true, "top", tenant -> {});
        SchedulingPolicy before = cluster.state().policy();
        assertThat(put(false, "t0", tenant -> tenant.setParent("t5"))
                        .getRejected()
                        .getMessage())
                .contains("cycle");
        assertThat(put(true, "self", tenant -> tenant.setParent("self"))
                        .getRejected()
                        .getMessage())
                .contains("cycle");
        assertThat(put(true, "orphan", tenant -> tenant.setParent("nobody"))
                        .getRejected()
                        .getMessage())
                .contains("a tenant that was created");
        assertThat(put(false, "t0", tenant -> tenant.setParent("top"))
                        .getRejected()
                        .getMessage())
                .contains("at most 8 levels");
        assertThat(delete("t0").getRejected().getMessage()).contains("delete t1 first");
        assertThat(cluster.state().policy().isSameAs(before)).isTrue();
    }

    @Test
    void refusesGuaranteesAboveTheParentsOrTheMaximumAtAnySize() {
        raise();
        put(true, "org", tenant -> tenant.setGuaranteed(memory(Long.MAX_VALUE)));
        put(true, "a", tenant -> tenant.setParent("org").setGuaranteed(memory(Long.MAX_VALUE - 1)));
        List<Outcome> refused = List.of(
                put(true, "b", tenant -> tenant.setParent("org").setGuaranteed(memory(Long.MAX_VALUE))),
                put(false, "org", tenant -> tenant.setGuaranteed(memory(1))),
                put(false, "a", tenant -> tenant.setMax(memory(1))));
        assertThat(refused)
                .allSatisfy(outcome ->
                        assertThat(outcome.getRejected().getMessage()).startsWith("guaranteed memory"));
        assertThat(put(true, "b", tenant -> tenant.setParent("org").setGuaranteed(memory(1)))
                        .hasTenant())
                .isTrue();
    }

    @Test
    void tenantsAndReservationsAreLoadedFromTheStore(@TempDir Path directory) {
        InMemoryStateStore store = new InMemoryStateStore();
        StateEngine engine = StateEngine.open(store);
        LogEntry.Builder entry = LogEntry.newBuilder().setTimeMillis(1);
        entry.addCommandsBuilder()
                .getInitClusterBuilder()
                .setClusterId("c")
                .setHistoryId("h")
                .setFeatureLevel(FeatureLevels.TENANTS);
        entry.addCommandsBuilder()
                .getPutTenantBuilder()
                .setCreate(true)
                .getTenantBuilder()
                .setName("a");
        entry.addCommandsBuilder()
                .getCreateReservationBuilder()
                .getReservationBuilder()
                .setName("r")
                .setDurationMillis(1_000);
        engine.apply(List.of(CommittedEntry.of(1, 1, entry.build())));
        engine.checkpoint(directory.resolve("snapshot"));
        SchedulingPolicy loaded = StoredState.load(store).state().policy();
        assertThat(loaded.tenants()).extracting(Tenant::getName).containsExactly("a");
        assertThat(loaded.reservations())
                .extracting(AdvanceReservation::getStartMillis)
                .containsExactly(1L);
    }
}
