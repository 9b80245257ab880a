package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.CommitPlanResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.PlanConflict;
import org.junit.jupiter.api.Test;

class SentPlansTest {
    private static final Job JOB = Job.newBuilder().setUid("a").build();

    private long nanos;
    private final SentPlans sent = new SentPlans(() -> nanos);

    private int plansInAnHour(PlanConflict.Builder conflict) {
        int plans = 0;
        for (int second = 0; second < 3_600; second++) {
            nanos += 1_000_000_000;
            if (sent.mayPlan(JOB, 5)) {
                plans++;
                sent.answered(
                        JOB,
                        CommitPlanResponse.newBuilder().addConflicts(conflict).build());
            }
        }
        return plans;
    }

    @Test
    void aPermanentConflictEndsPlanningUntilTheJobChanges() {
        assertThat(plansInAnHour(PlanConflict.newBuilder().setPermanent(true))).isOne();
        assertThat(sent.mayPlan(JOB.toBuilder().setGeneration(2).build(), 5)).isTrue();
    }

    @Test
    void waitsForAPictureThatShowsTheConflict() {
        assertThat(plansInAnHour(PlanConflict.newBuilder().setSinceRevision(6))).isOne();
        assertThat(sent.mayPlan(JOB, 6)).isTrue();
    }

    @Test
    void backsOffWhereAConflictGivesNoAdvice() {
        assertThat(plansInAnHour(PlanConflict.newBuilder())).isBetween(12, 25);
    }
}
