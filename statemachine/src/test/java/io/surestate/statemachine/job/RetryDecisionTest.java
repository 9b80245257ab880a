package io.surestate.statemachine.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.JobLimits;
import org.junit.jupiter.api.Test;

/** Covers the limits that take too many attempts for a recorded log. */
class RetryDecisionTest {
    @Test
    void jobFailsAfterTheLastAllowedNodeLoss() {
        assertThat(RetryDecision.afterNodeLosses(JobLimits.NODE_LOSSES_MAX).reason("lost"))
                .isEqualTo("lost");
        RetryDecision beyond = RetryDecision.afterNodeLosses(JobLimits.NODE_LOSSES_MAX + 1);
        assertThat(beyond.transition()).isEqualTo(JobTransition.GIVE_UP);
        assertThat(beyond.reason("lost")).isEqualTo("lost; too many losses");
    }

    @Test
    void jobFailsAfterTheLastIgnoredFailure() {
        assertThat(RetryDecision.afterIgnoredFailures(JobLimits.IGNORED_FAILURES_MAX)
                        .transition())
                .isEqualTo(JobTransition.RETRY);
        assertThat(RetryDecision.afterIgnoredFailures(JobLimits.IGNORED_FAILURES_MAX + 1)
                        .reason("failed"))
                .isEqualTo("failed; too many failures that were ignored");
    }
}
