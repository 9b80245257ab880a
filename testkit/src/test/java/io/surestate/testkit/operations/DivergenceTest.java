package io.surestate.testkit.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.log.v1.PutTenant;
import io.surestate.server.datadir.RepairAssembly;
import io.surestate.server.replication.apply.ApplyLoop;
import io.surestate.server.replication.divergence.DivergedException;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.testkit.access.SecuredCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One real server applies an entry that the others never saw. */
@Tag("operations")
class DivergenceTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDivergedServerStopsUntilItIsRepairedAndTheOthersGoOn(boolean leads, @TempDir Path directory) {
        try (SecuredCluster cluster = new SecuredCluster(directory)) {
            String operator = cluster.token("ops --role operator");
            int victim = leads ? cluster.leader() : (cluster.leader() + 2) % 3;
            String id = cluster.layout.config(victim).serverId();

            String others = "--server " + cluster.layout.endpoint((victim + 1) % 3) + " ";

            forgeEntry(cluster.servers.server(victim).core().applyLoop());

            // An idle cluster commits nothing, so the others need an entry to reach that revision.
            cluster.token("next --role viewer");
            assertThat(await().atMost(PATIENCE).until(cluster.servers::takeFaults, faults -> !faults.isEmpty()))
                    .singleElement()
                    .isInstanceOf(DivergedException.class);
            cluster.servers.stop(victim);
            assertThat(cluster.ssctl(operator, others + "tenant create after").exitCode())
                    .isZero();
            SecuredCluster.Result doctor = cluster.ssctl(operator, others + "doctor");
            assertThat(doctor.out()).contains("the state of " + id + " differs", "one more failure stops the cluster");
            assertThat(doctor.exitCode()).isEqualTo(1);
            assertThatThrownBy(() -> cluster.servers.restart(victim)).isInstanceOf(DivergedException.class);

            RepairAssembly.repair(cluster.layout.config(victim));
            cluster.servers.restart(victim);

            await().atMost(PATIENCE)
                    .until(() -> cluster.ssctl(operator, others + "doctor")
                            .out()
                            .contains("no server has found a difference"));
            assertThat(cluster.servers
                            .server(victim)
                            .core()
                            .applyLoop()
                            .views()
                            .newest()
                            .state()
                            .policy()
                            .tenants())
                    .extracting(Tenant::getName)
                    .containsExactly("after");
        }
    }

    /** It takes the place of the next real entry, which the server then skips. */
    private static void forgeEntry(ApplyLoop apply) {
        Envelope command = Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(true)
                        .setTenant(TenantUpdate.newBuilder().setName("forged")))
                .build();
        await().atMost(PATIENCE).until(() -> {
            StateView view = apply.views().newest();
            LogEntry entry = LogEntry.newBuilder()
                    .setFeatureLevel(FeatureLevels.NEWEST)
                    .setTerm(view.term())
                    .setTimeMillis(view.state().meta().getTimeMillis())
                    .addCommands(command)
                    .build();
            apply.committed(CommittedEntry.of(view.term(), view.revision() + 1, entry))
                    .join();
            return apply.views().newest().state().policy().tenant("forged").isPresent();
        });
    }
}
