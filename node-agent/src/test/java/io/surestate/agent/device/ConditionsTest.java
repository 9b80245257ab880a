package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.limits.NodeLimits;
import io.surestate.api.v1.NodeCondition;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConditionsTest {
    private final Conditions conditions = new Conditions();

    @Test
    void aTroubleIsReportedAtOnceAndIsOverAfterSeveralGoodLooks() {
        setCondition("a", "hangs", 1);
        assertThat(reasons()).containsExactly("hangs");
        setCondition("a", "", Conditions.POLLS_UNTIL_CLEARED - 1);
        assertThat(reasons()).containsExactly("hangs");
        setCondition("a", "", 1);
        assertThat(reasons()).isEmpty();
    }

    @Test
    void aTroubleThatComesAndGoesStays() {
        for (int i = 0; i < 100; i++) {
            setCondition("a", i % 2 == 0 ? "hangs" : "", 1);
            assertThat(reasons()).containsExactly("hangs");
        }
    }

    @Test
    void anotherReasonIsReportedOnceItHolds() {
        setCondition("a", "hangs", 1);
        setCondition("a", "exit code 1", Conditions.POLLS_UNTIL_OTHER_REASON - 1);
        assertThat(reasons()).containsExactly("hangs");
        setCondition("a", "exit code 1", 1);
        assertThat(reasons()).containsExactly("exit code 1");
    }

    @Test
    void numberAndLengthAreBounded() {
        for (int i = 0; i < 2 * NodeLimits.CONDITIONS_PER_NODE_MAX; i++) {
            setCondition("name" + i, "x".repeat(10_000), 1);
        }
        assertThat(reasons())
                .hasSize(NodeLimits.CONDITIONS_PER_NODE_MAX)
                .allMatch(reason -> reason.length() == NodeLimits.CONDITION_REASON_CHARS_MAX);
    }

    private void setCondition(String name, String reason, int times) {
        for (int i = 0; i < times; i++) {
            conditions.observed(name, reason);
        }
    }

    private List<String> reasons() {
        return conditions.reported().getConditionsList().stream()
                .map(NodeCondition::getReason)
                .toList();
    }
}
