package io.surestate.statemachine.job.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterSettings;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobArray;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.Outcome;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.PutTenant;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.fixture.TestCluster;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.value.Backlog;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubmissionLimitsTest {
    private static final long HOUR = 3_600_000;

    private final TestCluster cluster = TestCluster.with("n1");

    @AfterEach
    void close() {
        cluster.close();
    }

    private Outcome put(String name, String parent, TenantLimits.Builder limits, String... inherited) {
        return cluster.run(Envelope.newBuilder()
                .setPutTenant(PutTenant.newBuilder()
                        .setCreate(cluster.state().policy().tenant(name).isEmpty())
                        .setTenant(TenantUpdate.newBuilder()
                                .setName(name)
                                .setParent(parent)
                                .setLimits(limits)
                                .addAllInheritedLimits(List.of(inherited))))
                .build());
    }

    private void limit(TenantLimits.Builder limits) {
        cluster.run(Commands.raiseLevel(FeatureLevels.TENANT_LIMITS));
        assertThat(put(Commands.TENANT, "", limits).hasTenant()).isTrue();
    }

    private String refusal(String name, JobSpec.Builder spec) {
        return cluster.run(Commands.submit(name, spec.build())).getRejected().getMessage();
    }

    private static JobSpec.Builder tasks(int count) {
        return Commands.gang(count).toBuilder();
    }

    @Test
    void limitsNeedTheirFeatureLevel() {
        cluster.run(Commands.raiseLevel(FeatureLevels.TENANT_LIMITS - 1));

        assertThat(put("a", "", TenantLimits.newBuilder().setMaxPriority(0))
                        .getRejected()
                        .getMessage())
                .startsWith("feature level");
    }

    @Test
    void submissionsInOneLogEntryCannotExceedTheLimitTogether() {
        limit(TenantLimits.newBuilder().setMaxPendingJobs(2));

        cluster.runAll(IntStream.range(0, 5)
                .mapToObj(i -> Commands.submit("j" + i, Commands.gang(1)))
                .toArray(Envelope[]::new));

        assertThat(cluster.state().counts().pendingJobs()).isEqualTo(2);
        assertThat(refusal("more", tasks(1)))
                .startsWith(
                        "pending jobs: 3 with this submission (expected: at most 2, the maxPendingJobs of tenant default");
    }

    @Test
    void jobsThatStartOrAreCancelledStopCounting() {
        limit(TenantLimits.newBuilder().setMaxPendingJobs(1));

        cluster.start("runs", Commands.gang(1));
        assertThat(refusal("waits", tasks(1))).isEmpty();
        cluster.run(Commands.cancel("waits"));

        assertThat(cluster.state().backlogs()).isEmpty();
    }

    @Test
    void eachElementOfAnArrayCountsWithItsTasks() {
        limit(TenantLimits.newBuilder().setMaxPendingJobs(10).setMaxPendingTasks(25));

        assertThat(refusal("long", tasks(1).setArray(JobArray.newBuilder().setIndices("0-10"))))
                .startsWith("pending jobs: 11");
        assertThat(refusal("wide", tasks(3).setArray(JobArray.newBuilder().setIndices("0-8"))))
                .startsWith("pending tasks: 27");
        assertThat(refusal("fits", tasks(3).setArray(JobArray.newBuilder().setIndices("0-7"))))
                .isEmpty();
        assertThat(cluster.state().backlogs()).containsExactly(Map.entry(Commands.TENANT, new Backlog(8, 24)));

        cluster.run(Commands.cancel("fits"));
        assertThat(cluster.state().backlogs()).isEmpty();
    }

    @Test
    void refusesAHigherPriorityAndALongerOrMissingTimeLimit() {
        limit(TenantLimits.newBuilder().setMaxPriority(0).setMaxTimeLimitMillis(2 * HOUR));

        assertThat(refusal("a", tasks(1).setPriority(1).setTimeLimitMillis(HOUR)))
                .isEqualTo("priority: 1 (expected: at most 0, the maxPriority of tenant default)");
        assertThat(refusal("b", tasks(1).setTimeLimitMillis(3 * HOUR)))
                .isEqualTo("timeLimit: 3 h (expected: at most 2 h, the maxTimeLimit of tenant default)");
        assertThat(refusal("c", tasks(1))).startsWith("timeLimit: none");
        assertThat(refusal("d", tasks(1).setTimeLimitMillis(2 * HOUR))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0,0,0,0", "1,0,0,1", "0,2,0,2", "1,2,0,1", "3,2,0,2", "1,4,3,3"})
    void theDefaultTimeLimitIsCutToTheMaximum(long byDefault, long max, long stated, long expected) {
        limit(TenantLimits.newBuilder()
                .setDefaultTimeLimitMillis(byDefault * HOUR)
                .setMaxTimeLimitMillis(max * HOUR));
        Job job = Job.newBuilder()
                .setTenant(Commands.TENANT)
                .setSpec(tasks(1).setTimeLimitMillis(stated * HOUR))
                .build();

        assertThat(SubmissionLimits.withDefaults(cluster.state(), job).getSpec().getTimeLimitMillis())
                .isEqualTo(expected * HOUR);
    }

    @Test
    void eachLimitComesFromTheNearestAncestorThatHasItAndThenFromTheSettings() {
        cluster.run(Commands.raiseLevel(FeatureLevels.TENANT_LIMITS));
        TenantLimits everywhere = TenantLimits.newBuilder()
                .setMaxPendingJobs(1)
                .setMaxPendingTasks(1)
                .setMaxPriority(1)
                .build();
        ClusterSettings settings = ResourceKinds.SETTINGS.admit(
                ClusterSettings.newBuilder().setTenantLimits(everywhere).build());
        cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder().addResources(ResourceKinds.SETTINGS.wrap(settings)))
                .build());
        put("top", "", TenantLimits.newBuilder().setMaxPendingJobs(2).setMaxPriority(2));
        put("leaf", "top", TenantLimits.newBuilder().setMaxPriority(0));

        assertThat(cluster.state().policy().limits("never-created")).isEqualTo(everywhere);
        assertThat(cluster.state().policy().limits("leaf"))
                .isEqualTo(everywhere.toBuilder()
                        .setMaxPendingJobs(2)
                        .setMaxPriority(0)
                        .build());

        put("leaf", "top", TenantLimits.newBuilder(), "max_priority");
        assertThat(cluster.state().policy().limits("leaf").getMaxPriority()).isEqualTo(2);
        assertThat(cluster.state().policy().tenant("leaf").orElseThrow().hasLimits())
                .isFalse();
    }
}
