package io.surestate.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinearPatternTest {
    @Test
    void findsAMatchAnywhereAndDoesNotBacktrack() {
        assertThat(LinearPattern.compile("\\d{4}-\\d{2}-\\d{2} (\\d{2}:){2}.*loss")
                        .occursIn("[2026-01-02 03:04:05] loss 1"))
                .isTrue();
        assertThat(LinearPattern.compile("^(.*a){20}$").occursIn("a".repeat(10_000) + "b"))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(",
                "(a)\\1",
                "(?=a)",
                "step\r",
                "a{1000}b{1000}",
                "(((a{1000}){1000}){1000}){1000}",
                "(((a{1000,}){1000,}){1,1000}){0,1000}",
                "a{1000}\\Q\\E{1000}\\Q\\E{1000}\\Q\\E{1000}"
            })
    void refusesWhatIsInvalidOrTooLarge(String expression) {
        assertThatIllegalArgumentException().isThrownBy(() -> LinearPattern.compile(expression));
    }

    @Test
    void refusesALongExpression() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LinearPattern.compile("a".repeat(257)))
                .withMessage("at most 256 characters");
    }
}
