package io.surestate.statemachine.cluster;

import static io.surestate.statemachine.fixture.TestCluster.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.JobType;
import io.surestate.api.v1.RuleWeight;
import io.surestate.api.v1.TypeRules;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.SetRules;
import io.surestate.statemachine.fixture.TestCluster;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SetRulesTest {
    private static Envelope set(JobType type, boolean reset, RuleWeight... weights) {
        TypeRules.Builder rules = TypeRules.newBuilder().setType(type);
        for (RuleWeight weight : weights) {
            rules.addWeights(weight);
        }
        return Envelope.newBuilder()
                .setSetRules(SetRules.newBuilder().setRules(rules).setReset(reset))
                .build();
    }

    private static RuleWeight weight(String rule, int weight) {
        return RuleWeight.newBuilder().setRule(rule).setWeight(weight).build();
    }

    @Test
    void whatIsNotNamedStaysUntilTheTypeIsReset() {
        try (TestCluster cluster = TestCluster.with()) {
            cluster.run(set(JobType.JOB_TYPE_HPC, false, weight("uplink", 2), weight("load", 3)));
            cluster.run(set(JobType.JOB_TYPE_BATCH, false, weight("near", 1)));
            cluster.run(set(JobType.JOB_TYPE_HPC, false, weight("load", 0)));
            assertThat(cluster.state().meta().getRulesList())
                    .extracting(TypeRules::getType)
                    .containsExactly(JobType.JOB_TYPE_HPC, JobType.JOB_TYPE_BATCH);
            assertThat(cluster.state().meta().getRules(0).getWeightsList())
                    .containsExactly(weight("load", 0), weight("uplink", 2));
            cluster.run(set(JobType.JOB_TYPE_HPC, true));
            assertThat(cluster.state().meta().getRulesList())
                    .extracting(TypeRules::getType)
                    .containsExactly(JobType.JOB_TYPE_BATCH);
        }
    }

    @Test
    void aTypeHasSoManyRulesAndNoMore() {
        try (TestCluster cluster = TestCluster.with()) {
            RuleWeight[] all = IntStream.range(0, SchedulingLimits.RULES_PER_TYPE_MAX)
                    .mapToObj(at -> weight("rule-" + at, 1))
                    .toArray(RuleWeight[]::new);
            assertThat(cluster.run(set(JobType.JOB_TYPE_HPC, false, all)).hasMeta())
                    .isTrue();
            assertRefused(
                    cluster.run(set(JobType.JOB_TYPE_HPC, false, weight("one-more", 1))),
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
        }
    }

    @Test
    void badWeightsNamesAndTypesAreRefused() {
        try (TestCluster cluster = TestCluster.with()) {
            ErrorCode invalid = ErrorCode.ERROR_CODE_INVALID_ARGUMENT;
            assertRefused(cluster.run(set(JobType.JOB_TYPE_HPC, false, weight("load", 101))), invalid);
            assertRefused(cluster.run(set(JobType.JOB_TYPE_HPC, false, weight("load", -1))), invalid);
            assertRefused(cluster.run(set(JobType.JOB_TYPE_HPC, false, weight("No Rule", 1))), invalid);
            assertRefused(cluster.run(set(JobType.JOB_TYPE_UNSPECIFIED, false, weight("load", 1))), invalid);
        }
    }
}
