package io.surestate.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TresAmountTest {
    @ParameterizedTest
    @CsvSource({
        "cpu, 64, 64",
        "cpu, 1.5K, 1536",
        "gres/gpu, 0, 0",
        "mem, 2, 2097152",
        "mem, 2K, 2048",
        "mem, 1.5T, 1649267441664"
    })
    void unitsArePowersOf1024AndMemoryDefaultsToMebibytes(String resource, String text, double amount) {
        assertThat(TresAmount.allocated(resource, text)).hasValue(amount);
        assertThat(TresAmount.limit(resource, text)).hasValue(amount);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "2g", "123456789012"})
    void onlyALimitMayBeUnsetInLowerCaseOrLong(String text) {
        assertThat(TresAmount.allocated("mem", text)).isEmpty();
        assertThat(TresAmount.limit("mem", text)).isPresent();
    }

    @Test
    void aLimitThatIsUnsetIsNegative() {
        assertThat(TresAmount.limit("mem", "-1").orElseThrow()).isNegative();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "G", "-2", "1.", "1GB", "1e3", " 1", "1234567890123"})
    void refusesWhatIsNoAmount(String text) {
        assertThat(TresAmount.allocated("cpu", text)).isEmpty();
        assertThat(TresAmount.limit("cpu", text)).isEmpty();
    }
}
