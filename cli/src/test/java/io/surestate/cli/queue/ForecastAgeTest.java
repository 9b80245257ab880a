package io.surestate.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ExplainJobResponse;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.JobExplanation;
import io.surestate.command.output.Ages;
import org.junit.jupiter.api.Test;

class ForecastAgeTest {
    private static final Ages AGES = new Ages(0, 0);

    private static String queue(long ageMillis) {
        return QueueView.show(
                GetQueueResponse.newBuilder().setForecastAgeMillis(ageMillis).build(), AGES);
    }

    private static String explanation(long ageMillis) {
        return ExplanationView.show(
                ExplainJobResponse.newBuilder()
                        .setExplanation(JobExplanation.newBuilder().setForecastAgeMillis(ageMillis))
                        .build(),
                AGES);
    }

    @Test
    void anOldAnswerSaysSo() {
        assertThat(queue(2_100))
                .endsWith("As of 3s ago; newer jobs come last. Use --complete for the present order.\n");
        assertThat(explanation(1)).containsPattern("Queue as of: +1s ago");
    }

    @Test
    void aCurrentAnswerHasNoAge() {
        assertThat(queue(0) + explanation(0)).doesNotContain("ago");
    }
}
