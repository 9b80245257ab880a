package io.surestate.operator.spec;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReleaseTest {
    @ParameterizedTest
    @CsvSource({"0.8.0, 0", "0.8.0, 9", "0.8.0, 13", "0.9.0, 0", "0.9.0, 13", "0.9.0, 14"})
    void replacesTheServersOfALevelThatItServes(String version, int level) {
        assertThatCode(() -> Release.of(version).requireSupports(level)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({
        "0.9.0, 12, First set spec.version to 0.8.0",
        "0.8.0, 14, Set spec.version to 0.9.0",
        "0.7.0, 12, expected: 0.8.0 or 0.9.0"
    })
    void namesTheVersionToSetInstead(String version, int level, String advice) {
        assertThatThrownBy(() -> Release.of(version).requireSupports(level)).hasMessageContaining(advice);
    }
}
