package io.surestate.dist.behavior;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.dist.behavior.Outcome.Kind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The comparison of two recordings allows additions and other ids, and nothing else without a correction. */
class RecordingTest {
    private static List<String> differences(Kind kind, String earlier, String later) {
        return new Recording(Map.of("case", new Outcome(kind, 0, earlier, "")))
                .differences(new Recording(Map.of("case", new Outcome(kind, 0, later, ""))));
    }

    @Test
    void newKeysNewVariablesAndOtherIdsAreNoDifference() {
        assertThat(differences(Kind.JSON, "{\"a\": [1], \"revision\": 7}", "{\"a\": [1], \"b\": 2, \"revision\": 19}"))
                .isEmpty();
        assertThat(differences(Kind.VARIABLES, "SLURM_JOB_ID=7\n", "NEW=1\nSLURM_JOB_ID=19\n"))
                .isEmpty();
    }

    @Test
    void aValueThatIsGoneOrHasAnotherFormIsADifference() {
        assertThat(differences(
                        Kind.JSON, "{\"a\": [1], \"b\": 2, \"revision\": 7}", "{\"a\": [1, 2], \"revision\": \"7\"}"))
                .containsExactly(
                        "case => .a length was 1, is 2",
                        "case => .b was 2, is absent",
                        "case => .revision was N, is \"N\"");
        assertThat(differences(Kind.VARIABLES, "SLURM_JOB_ID=7\n", "OTHER=7\n"))
                .containsExactly("case => SLURM_JOB_ID was N, is absent");
        assertThat(differences(Kind.TEXT, "a\n", "a\nb\n")).containsExactly("case => output was a\\n, is a\\nb\\n");
    }

    @Test
    void eachDifferenceNeedsACorrectionOfItsReleaseAndEachCorrectionADifference() {
        Corrections corrections = Corrections.parse(
                List.of("# remark", "0.4.0 | a | b | wrong", "0.4.0 | stale | wrong", "0.5.0 | c | wrong"));

        assertThat(corrections.problems("0.4.0", List.of("a | b", "c")))
                .containsExactly("corrections.txt: no such difference; remove the entry: stale", "0.4.0 | c");
        assertThatThrownBy(() -> Corrections.parse(List.of("0.4.0 | no reason")))
                .hasMessageContaining("reason)");
    }
}
